import ArgumentParser
import Engines
import FoundationEssentials
import Planning
import Systems

/// `trivet database-changes`
struct DatabaseChangesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "database-changes",
        abstract: "Where in MariaDB's logs the changes between a backup and a moment begin and end.",
        discussion: "`trivet restore --at` has a host run it; there is no need to start it by hand."
    )

    @Option(help: "Of the changes' numbers.") var domain: Int
    @Option(help: "The last change that the backup holds.") var after: Int
    @Option(help: "Seconds since 1970.") var until: Int
    @Argument(help: "In their order.", completion: .file()) var logs: [String]

    func run() throws {
        var span = ChangeSpan(domain: domain, after: after, until: until)
        for name in logs {
            guard let log = BinaryLog(try Data(contentsOf: URL(filePath: name), options: .mappedIfSafe)) else {
                throw Failure(.invalid, "\(name) is no log of MariaDB's changes")
            }
            span.add(log, named: name)
        }
        if span.hasGap { throw EndedWith(status: Int32(BackupCommands.Status.noChanges)) }
        if let first = span.first, let end = span.end {
            print(first.log, first.position, end.log, end.position)
        }
    }
}
