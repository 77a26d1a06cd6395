import FoundationEssentials
import Glibc
import Planning
import Synchronization
import SystemPackage

/// The process `trivet host-job`. It writes its messages to standard error, which leaves standard output for data.
package enum HostJobProcess {
    package static let commandName = "host-job"
    private static let output = Mutex(FileDescriptor.standardError)

    /// Runs the job that standard input requests, and returns the exit status.
    package static func serve<Job: HostJob>(_ type: Job.Type, agent: any AgentGateway) async -> Int32 {
        // A job must outlive the operator's connection. Unlike SIG_IGN, a handler is not inherited by children.
        signal(SIGHUP) { _ in }
        signal(SIGPIPE) { _ in }
        return await serve(type, from: HostJobInput(descriptor: STDIN_FILENO), agent: agent) { line in
            output.withLock { (try? $0.writeAll(Array("\(line)\n".utf8))) != nil }
        }
    }

    /// - Parameter write: writes a line, and returns whether the caller's connection has accepted it.
    package static func serve<Job: HostJob>(
        _ type: Job.Type,
        from input: HostJobInput,
        agent: (any AgentGateway)?,
        write: @escaping @Sendable (String) -> Bool
    ) async -> Int32 {
        let context = HostJobContext<Job.Event>(
            read: { try await input.next() },
            isAbandoned: { input.isClosed },
            agent: agent,
            deliver: { write(HostJobMessage<Job>.event($0).line) }
        )
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        do {
            let job = try decoder.decode(type, from: Data(try await input.next() ?? []))
            let reply = try await job.run(in: context)
            _ = write(HostJobMessage<Job>.finished(reply).line)
            return 0
        } catch let fault as Job.Fault {
            _ = write(HostJobMessage<Job>.faulted(fault).line)
            return Job.exitStatus(for: fault)
        } catch {
            _ = write(HostJobMessage<Job>.failed(Failure.of(error, while: "the \(Job.name) job")).line)
            return 1
        }
    }
}
