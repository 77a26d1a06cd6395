import CLinux
import Dispatch
import Glibc
import Planning
import Synchronization
import Timeouts

/// Reads from a file system that may hang. Each read gets its own thread, which is abandoned after a timeout.
///
/// A thread that is blocked on CephFS may ignore signals, and would keep the sockets of a killed process open. The
/// threads therefore share no file descriptors with the process, and their closures must not log or start tasks.
package final class FileSystemReader: Sendable {
    private final class Job: Sendable {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }

    private let maxStuck: Int
    /// The deadlines of the reader threads that are still running.
    private let deadlines = Mutex<[ContinuousClock.Instant]>([])

    /// Creates a reader that limits how many threads can pile up on a hung file system.
    ///
    /// - Parameter maxStuck: the number of hung threads at which new reads are throttled, since they would hang too.
    package init(maxStuck: Int) { self.maxStuck = maxStuck }

    /// Runs a blocking file system read on its own thread, with a timeout.
    ///
    /// - Returns: the result of `body`, or nil if the file system does not respond in time.
    package func read<Value: Sendable>(within seconds: Double, _ body: @escaping @Sendable () throws -> Value)
        async throws -> Value?
    {
        let seconds = TimeoutFactor.stretch(seconds)
        let deadline = ContinuousClock.now + .seconds(seconds)
        guard admit(deadline) else { return nil }
        let result: Result<Value, any Error>? = await blocking {
            let done = DispatchSemaphore(value: 0)
            let result = Mutex<Result<Value, any Error>?>(nil)
            let job = Job {
                let outcome = Result { try body() }
                result.withLock { $0 = outcome }
                // This read returned, so the file system responds. Stop counting the threads that timed out earlier,
                // because they are stuck on a previous mount.
                self.deadlines.withLock { $0.removeAll { $0 == deadline || $0 < .now } }
                done.signal()
            }
            guard Self.start(job) else { return nil }
            _ = done.wait(timeout: .now() + seconds)
            return result.withLock { $0 }
        }
        return try result?.get()
    }

    /// Decides whether a new read may start. While too many threads hang, it allows retries at growing intervals,
    /// because the file system may have been remounted.
    private func admit(_ deadline: ContinuousClock.Instant) -> Bool {
        deadlines.withLock { deadlines in
            let now = ContinuousClock.now
            let stuck = deadlines.filter { $0 < now }
            if stuck.count >= maxStuck, let first = stuck.min(), let last = stuck.max(),
                now - last < max(.seconds(30), (last - first) / 8)
            {
                return false
            }
            deadlines.append(deadline)
            return true
        }
    }

    private static func start(_ job: Job) -> Bool {
        var thread = pthread_t()
        let kept = unsafe Unmanaged.passRetained(job)
        let status = unsafe pthread_create(
            &thread,
            nil,
            { pointer in
                guard let pointer = unsafe pointer else { return nil }
                trivet_leave_descriptors()
                unsafe Unmanaged<Job>.fromOpaque(pointer).takeRetainedValue().run()
                return nil
            },
            kept.toOpaque()
        )
        if status == 0 { pthread_detach(thread) } else { unsafe kept.release() }
        return status == 0
    }
}
