import Hosts
import Planning
import Synchronization
import Timeouts

/// Runs commands that modify the volumes' file system as child processes with a timeout. On a hung file system not even
/// a signal ends a child. The caller then gets a timeout error, and only this service keeps waiting.
final class VolumeRunner: CancellableService {
    /// One child process and its result.
    private final class Job: Sendable {
        let command: Command
        let done = WakeSignal()
        let result = Mutex<Result<CommandResult, any Error>?>(nil)

        init(_ command: Command) { self.command = command }

        func perform() async {
            let outcome = await Result.of { try await Shell.run(command) }
            result.withLock { $0 = outcome }
            done.raise()
        }
    }

    /// The number of stuck child processes at which new commands are refused, since they would hang too.
    private static let maxStuck = 8

    private let jobs: AsyncStream<Job>
    private let queue: AsyncStream<Job>.Continuation
    private let stuck = Mutex<[ObjectIdentifier: TaskClock.Instant]>([:])

    init() { (jobs, queue) = AsyncStream.makeStream() }

    /// Whether any child process is still running after its timeout.
    var isHung: Bool { stuck.withLock { !$0.isEmpty } }

    func work() async {
        await withDiscardingTaskGroup { group in
            for await job in self.jobs {
                group.addTask {
                    await job.perform()
                    self.stuck.withLock { $0[ObjectIdentifier(job)] = nil }
                }
            }
        }
    }

    /// Runs a command as a child process and returns its result.
    ///
    /// - Throws: ``Failure`` of kind `timeout` when it takes longer than its timeout.
    func run(_ command: Command) async throws -> CommandResult {
        try refuseWhenHung()
        let job = Job(command)
        queue.yield(job)
        // The child is killed at its timeout. Wait slightly longer to give it time to exit.
        repeat {
            try await job.done.wait(upTo: .seconds(command.timeout) + .milliseconds(300))
        } while command.extendsOnProgress == true && job.result.withLock({ $0 == nil })
        if let result = job.result.withLock({ $0 }) { return try Self.answer(result, to: command) }
        stuck.withLock { $0[ObjectIdentifier(job)] = .now }
        // Remove the child from the stuck list if it has just exited, because its own cleanup may already have run.
        if job.result.withLock({ $0 != nil }) { stuck.withLock { $0[ObjectIdentifier(job)] = nil } }
        throw Self.silence(seconds: Int(command.timeout.rounded(.up)))
    }

    private static func answer(_ result: Result<CommandResult, any Error>, to command: Command) throws -> CommandResult
    {
        do {
            return try result.get()
        } catch let failure as Planning.Failure where failure.kind == .timeout {
            throw silence(seconds: Int(command.timeout.rounded(.up)))
        }
    }

    private func refuseWhenHung() throws {
        let oldest = stuck.withLock { $0.count >= Self.maxStuck ? $0.values.min() : nil }
        guard let oldest else { return }
        throw Self.silence(seconds: Int((TaskClock.now - oldest).components.seconds))
    }

    static func silence(seconds: Int) -> Planning.Failure {
        Planning.Failure(
            .timeout,
            "the file system of the volumes has not responded for \(seconds) s",
            next: "run `trivet status` to find the cause"
        )
    }
}
