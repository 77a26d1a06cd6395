import ArgumentParser
import DataStores
import FoundationEssentials
import Hosts
import Systems

/// An upgrade installs the program minutes before it restarts the agent. Until then, the previous version's agent starts
/// its scheduled backups with this command.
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
        let log: @Sendable (String) -> Bool = { (try? StandardStreams.write(Array("\($0)\n".utf8))) != nil }
        let context = HostJobContext<BackupEvent>(deliver: { log(HostJobMessage<BackupJobRequest>.event($0).line) })
        do {
            _ = try await job.run(in: context)
        } catch let failure as JobFailure {
            _ = log(failure.words)
            throw SilentExit(status: BackupJobRequest.exitStatus(for: failure))
        }
    }
}
