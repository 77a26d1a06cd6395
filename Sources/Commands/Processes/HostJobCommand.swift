import ArgumentParser
import DataStores
import Hosts
import Migration
import Operations
import Planning

struct HostJobCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: HostJobProcess.commandName,
        abstract: "Run the job that is requested on standard input.",
        discussion: "Trivet starts this command on a host. You do not need to run it yourself.",
        shouldDisplay: false
    )

    static var jobs: [any HostJob.Type] {
        [
            ReceivedFiles.self,
            BackupJobRequest.self, DumpSignal.self, MoveRequest.self, PostgresTransfer.self,
            HostDataSurvey.self, HostDataCheck.self, HostDataSwap.self, MariaDBLoad.self,
            LocalFilesSurvey.self, CephCopy.self, StorageSwitch.self, SwarmAddressChange.self, ImagePulls.self,
            CopyJob.self,
        ]
    }

    @Argument(help: "The kind of job.") var name: String

    func run() async throws {
        guard let job = Self.jobs.first(where: { $0.name == name }) else {
            throw Failure(.invalid, "there is no job named \(name)", next: "run `trivet apply`")
        }
        let status = await HostJobProcess.serve(job, agent: AgentBridge())
        if status != 0 { throw SilentExit(status: status) }
    }
}
