import DataStores
import ArgumentParser
import Operations
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// `trivet db replace`
struct DbReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace",
        abstract: "Put the tables of another database in the place of one's, in one step.",
        discussion: """
            Such as those that `trivet restore` made. What was there gets a database of its own, with the time in its name: the
            same command with that name undoes it. Who uses the database sees the other tables from one statement to the next.
            Views, routines and events stay as they are. A copy that was restored goes when all its tables have.

            EXAMPLES
              trivet db replace forum forum_2026_12_15
              trivet db replace forum forum_2026_12_15 --table posts
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database.", completion: .estate(.databases)) var database: String
    @Argument(help: "Whose tables take the place of its own.") var other: String
    @Option(help: ArgumentHelp("This table alone.", valueName: "name")) var table: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        let view = try DbView(estate)
        let replacing = try DbReplacing(view: view, database: database, other: other, table: table)
        Terminal.say("  ~ \(replacing.plan)")
        if let losses = try await replacing.losses() { Terminal.say("  - \(losses)") }
        try Terminal.agree("Replace it?", otherwise: "nothing was replaced", isSaid: yes)
        try await replacing.run()
    }
}

struct DbReplacing: Replacing {
    let view: DbView
    let replacement: DatabaseReplacement

    init(view: DbView, database: String, other: String, table: String?, now: Date = Date()) throws {
        try view.database(database)
        guard database != other, !DatabaseNames.ownDatabases.contains(other) else {
            throw Failure(.invalid, "\(other) cannot take the place of \(database)", next: "trivet db status")
        }
        guard !view.spec.databases.contains(where: { $0.name == other }) else {
            throw Failure(
                .refused,
                "\(other) is in the estate file, and would be left without its tables",
                next: "trivet db dump \(other) | trivet db load \(database)"
            )
        }
        self.view = view
        let aside = LocalTime.replaced(database, at: now)
        replacement = DatabaseReplacement(database: database, other: other, aside: aside, table: table)
    }

    var plan: String {
        let (database, other, aside) = (replacement.database, replacement.other, replacement.aside)
        return replacement.table.map {
            "\(database): its table \($0) makes way for that of \(other), and stays in \(aside)"
        } ?? "\(database): its tables make way for those of \(other), and stay in \(aside)"
    }

    /// What is of another day may have fewer tables, or one alone.
    func losses() async throws -> String? {
        guard replacement.table == nil else { return nil }
        let (database, other) = (replacement.database, replacement.other)
        let server = try view.server(try await view.status())
        let result = try await view.run(replacement.without, on: server)
        guard result.succeeded else {
            throw Failure(
                .refused,
                "MariaDB does not tell the tables of \(other)",
                host: server.name,
                words: Failure.tail(result.errors, lines: 1),
                next: "trivet db replace \(database) \(other)"
            )
        }
        guard !result.lines.isEmpty else { return nil }
        let names = result.lines.joined(separator: ", ")
        return "\(database) is then without \(names), which \(other) does not have; views of them no longer work"
    }

    func run() async throws {
        let server = try view.server(try await view.status()).name
        let members = [server] + view.members.map(\.name).filter { $0 != server }
        let locked = LockedChange(workspace: view.workspace, estate: view.estate, subject: replacement.database)
        try await locked.perform("trivet db replace") { sessions in
            let hosts = LastingSessions(sessions)
            let replacer = DatabaseReplacer(replacement, on: members, of: hosts) { Terminal.say($0) }
            return try await replacer.run {
                guard view.estate.backup != nil else { return }
                _ = try? await BackupView(view.workspace).wish([BackupItem(.database, replacement.database)])
            }
        }
    }
}
