import ArgumentParser
import Engines
import FoundationEssentials
import Planning
import Systems

struct DatabaseChangesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "database-changes",
        abstract: "Find the range of MariaDB's binary logs between a backup and a point in time.",
        discussion: "`trivet restore --at` runs this command on a host. You do not need to run it yourself.",
        shouldDisplay: false
    )

    @Option(help: "Use this GTID domain.") var domain: Int
    @Option(help: "Start after this sequence number, the last one in the backup.") var after: Int
    @Option(help: "Start after this sequence number of a server that has become a cluster since.") var standalone: Int?
    @Option(help: "Stop at this Unix time, in seconds.") var until: Int
    @Argument(help: "The binary log files, oldest first.", completion: .file()) var logs: [String]

    func run() throws {
        var span = ChangeSpan(domain: domain, after: after, standalone: standalone, until: until)
        for name in logs {
            guard let log = BinaryLog(try Data(contentsOf: URL(filePath: name), options: .mappedIfSafe)) else {
                throw Failure(.invalid, "\(name) is not a valid MariaDB binary log")
            }
            span.add(log, named: name)
        }
        if span.hasGap { throw SilentExit(status: Int32(BackupCommands.Status.noChanges)) }
        if let first = span.first, let end = span.end {
            print(first.log, first.position, end.log, end.position)
        }
    }
}
