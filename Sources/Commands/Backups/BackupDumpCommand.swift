import ArgumentParser
import FoundationEssentials
import Hosts
import Operations
import Planning

struct BackupDumpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dump",
        abstract: "Write a database's SQL dump from the backups to standard output.",
        discussion: """
            EXAMPLES
              trivet backup dump wiki_db > wiki.sql           the newest dump of a stack's database service
              trivet backup dump forum --at 3d > forum.sql    a dump that is at least three days old
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "A database, or a stack's database service.", completion: .estate(.databases, .services))
    var what: String
    @Option(help: ArgumentHelp("Use the newest dump from this time or earlier, such as 2026-12-16.", valueName: "time"))
    var at: String?

    func run() async throws {
        let time = try at.map { try TimeArgument().moment($0) }
        let command = try await BackupClient(estate.context()).downloadCommand(for: what, at: time)
        try ProcessReplacement.become(command)
    }
}
