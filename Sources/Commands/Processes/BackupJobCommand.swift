import ArgumentParser
import DataStores
import FoundationEssentials
import Hosts
import Systems

/// An upgrade installs the program minutes before it restarts the agent. Until then, the previous version's agent starts
/// its jobs with this command, and reads their logs as text.
struct BackupJobCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup-job",
        abstract: "Run one backup, restore or restore test on this host.",
        discussion: "The agent starts this command. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Argument(help: "The job and its settings, as JSON.") var request: String

    func run() async throws {
        let job = try StatusCoding.decoder().decode(BackupJobRequest.self, from: Data(request.utf8))
        let say: @Sendable (String) -> Void = { try? StandardStreams.write(Array("\($0)\n".utf8)) }
        do { try await job.run(log: JobLog(say)) } catch let failure as JobFailure {
            say(failure.words)
            throw SilentExit(status: BackupJobRequest.exitStatus(for: failure))
        }
    }
}
