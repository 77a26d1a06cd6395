import ArgumentParser
import Estate
import Migration
import Operations
import Planning

struct DbCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Check an old server's databases for compatibility with Galera.",
        discussion: """
            The command reads the databases over SSH, and prints each problem with the SQL statement that fixes it. It
            exits with code 1 if a statement must run before the migration.

            EXAMPLES
              trivet db check root@old.example
              trivet db check root@old.example:forum --fix
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The old server, as USER@OLD or USER@OLD:DATABASE.") var source: String
    @Flag(help: "Run the statements on the old server.") var fix = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let old = OldDatabase(try estate.context(assumeYes: yes), source: source)
        let findings = try await old.findings(toFix: fix)
        if format == .json { try Listing.json(findings) }
        for finding in findings where format == .text {
            print(
                Terminal.visible(
                    "\(finding.database.isEmpty ? "" : "\(finding.database).")\(finding.object): \(finding.problem)"
                )
            )
            if let statement = finding.statement { print("    \(Terminal.visible(statement))") }
        }
        let statements = findings.compactMap(\.statement)
        if !statements.isEmpty {
            guard fix else {
                throw Failure(
                    .refused,
                    "\(statements.count) statement(s) must run before a move",
                    next: "trivet db check \(source) --fix"
                )
            }
            try await old.run(statements)
        }
        Terminal.say("The databases are ready to move.")
    }
}

struct DbFollowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow",
        abstract: "Replicate a database from an old server until its application moves.",
        discussion: """
            The command loads a dump, and then replicates changes over SSH. It handles one database at a time. Nothing
            else may write to the replica. Its previous tables are kept in a database with a timestamped name.

            To finish, stop the application and run the command with --stop. It waits for the last rows and compares all
            tables.

            EXAMPLES
              trivet db follow root@old.example:forum
              trivet db follow root@old.example:forum --stop
              trivet db follow root@old.example:forum --back
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The source, as USER@OLD:DATABASE. The estate must have a database of the same name.") var source:
        String
    @Flag(help: "Replicate from the estate to the old server.") var back = false
    @Flag(help: "Wait for the last rows, compare the tables, and stop replicating.") var stop = false
    @Flag(name: [.customShort("y"), .long], help: "Skip the confirmation prompt.") var yes = false

    func run() async throws {
        try await OldDatabase(estate.context(assumeYes: yes), source: source).follow(back: back, stop: stop)
    }
}
