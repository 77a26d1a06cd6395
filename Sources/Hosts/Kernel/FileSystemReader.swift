import CLinux
import Dispatch
import Glibc
import Planning
import Synchronization
import Timeouts

/// Reads from a file system that may hang, each time on a thread that can be left behind.
///
/// A thread that waits for CephFS may be out of the reach of signals, and would keep the sockets of a process that was killed. So it
/// shares no descriptors with the others, and what it runs must not use any: no logging, no tasks.
package final class FileSystemReader: Sendable {
    private final class Job: Sendable {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }

    private let mostStuck: Int
    /// The deadlines of the threads that run.
    private let deadlines = Mutex<[ContinuousClock.Instant]>([])

    /// - Parameter mostStuck: with so many threads behind their deadlines, one more would only join them.
    package init(mostStuck: Int) { self.mostStuck = mostStuck }

    /// - Returns: nil when the file system does not answer in time.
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
                // It answers: older threads wait for a mount that is gone.
                self.deadlines.withLock { $0.removeAll { $0 == deadline || $0 < .now } }
                done.signal()
            }
            guard Self.start(job) else { return nil }
            _ = done.wait(timeout: .now() + seconds)
            return result.withLock { $0 }
        }
        return try result?.get()
    }

    /// The files may have been remounted while threads wait for the old mount: another one tries, ever more seldom.
    private func admit(_ deadline: ContinuousClock.Instant) -> Bool {
        deadlines.withLock { deadlines in
            let now = ContinuousClock.now
            let stuck = deadlines.filter { $0 < now }
            if stuck.count >= mostStuck, let first = stuck.min(), let last = stuck.max(),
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
