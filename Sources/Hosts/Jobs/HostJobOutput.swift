import Escaping
package import Planning
import Synchronization

/// Reads the lines that a job writes, on the caller's side.
package final class HostJobOutput<Job: HostJob>: Sendable {
    private let last = Mutex<HostJobMessage<Job>?>(nil)
    /// The last lines that were no messages.
    private let strayLines = Mutex<[String]>([])

    package init() {}

    /// Returns the reply of a job that has ended, and drops its events.
    package static func reply(in result: CommandResult, from host: String) throws -> Job.Reply {
        let output = HostJobOutput<Job>()
        for line in result.errors.splitBytes(at: "\n") { _ = output.read(line) }
        let what = "the \(Job.name) job ended with status \(result.status), and without a result"
        return try output.reply(from: host, ifLost: Failure(.failed, what, next: "run the same command again"))
    }

    /// Returns the event in this line, if it has one.
    package func read(_ line: String) -> Job.Event? {
        guard let message = HostJobMessage<Job>(line: line) else {
            strayLines.withLock { $0 = Array($0.suffix(11)) + [line] }
            return nil
        }
        if case .event(let event) = message { return event }
        last.withLock { $0 = message }
        return nil
    }

    /// Returns the job's reply, or throws its fault or its failure.
    ///
    /// - Parameter lost: the error for output that has ended without a result. The job may still be running.
    package func reply(from host: String, ifLost lost: Failure) throws -> Job.Reply {
        switch last.withLock({ $0 }) {
        case .finished(let reply)?: return reply
        case .faulted(let fault)?: throw fault
        case .failed(let failure)?: throw failure.on(host)
        case .event?, nil:
            let words = strayLines.withLock { $0.joined(separator: "\n") }
            throw Failure(lost.kind, lost.what, host: host, words: words, next: lost.next)
        }
    }
}
