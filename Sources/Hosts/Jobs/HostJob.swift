import FoundationEssentials
package import Planning

/// Work that Trivet's own program does on a host, as `trivet host-job NAME`. The conforming value is the request.
///
/// The request and any data arrive on standard input, so they may contain secrets. The job responds with one
/// ``HostJobMessage`` per line. The operator's machine starts its own build, so those types can change freely. An agent
/// starts the installed program, which is newer during an upgrade, so a key that is added to its requests is optional.
package protocol HostJob: Sendable, Codable {
    /// A report of progress.
    associatedtype Event: Sendable, Codable = Never
    associatedtype Reply: Sendable, Codable
    /// An error that the caller branches on. Any other error arrives as a ``Failure``.
    associatedtype Fault: Error, Codable = Never

    /// The name on the command line, such as `move`.
    static var name: String { get }

    func run(in context: HostJobContext<Event>) async throws -> Reply

    /// The process's exit status after a fault. It is 1 by default.
    static func exitStatus(for fault: Fault) -> Int32
}

/// The reply of a job that has nothing to return.
package struct NoReply: Sendable, Codable {
    package init() {}
}

/// One line of a job's output. Any number of events are followed by one of the other cases.
package enum HostJobMessage<Job: HostJob>: Sendable, Codable {
    case event(Job.Event)
    case finished(Job.Reply)
    case faulted(Job.Fault)
    case failed(Failure)

    /// Returns nil for any other output, such as a message of `ssh` or a crash report.
    package init?(line: String) {
        guard line.utf8.first == UInt8(ascii: "{"),
            let message = try? JSONDecoder().decode(Self.self, from: Data(line.utf8))
        else { return nil }
        self = message
    }

    package var line: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: (try? encoder.encode(self)) ?? Data(), as: UTF8.self)
    }
}

extension HostJob {
    package static func exitStatus(for fault: Fault) -> Int32 { 1 }

    /// The command that runs the job without a data stream.
    ///
    /// - Parameter program: by default, the program that starts the command, such as a host's session.
    package func command(program: String? = nil, timeout: Double = 60) throws -> Command {
        let encoder = JSONEncoder()
        encoder.dateEncodingStrategy = .iso8601
        let input = HostJobInput.frame(Array(try encoder.encode(self))) + HostJobInput.end
        return Command(
            program ?? OwnBinary.path,
            [HostJobProcess.commandName, Self.name],
            input: String(decoding: input, as: UTF8.self),
            timeout: timeout
        )
    }
}
