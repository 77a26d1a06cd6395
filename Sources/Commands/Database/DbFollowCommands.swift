import ArgumentParser
import Estate
import Import
import Operations
import Planning

/// `trivet db check`
struct DbCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "What of an old server's databases is different in Galera, and the statements that fix it.",
        discussion: """
            Reads over SSH. Exit code 1 while a statement must run before a move.

            EXAMPLES
              trivet db check root@old.example
              trivet db check root@old.example:forum --fix
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "USER@OLD, or USER@OLD:DATABASE.") var source: String
    @Flag(help: "Run the statements there.") var fix = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let old = OldDatabase(try estate.context(assumeYes: yes), source: source)
        let findings = try await old.findings()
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
        Terminal.say("Nothing stands against a move.")
    }
}

/// `trivet db follow`
struct DbFollowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "follow",
        abstract: "Keep a database equal to that of an old server, until its application moves.",
        discussion: """
            Loads a dump, and replicates from then on through SSH; one database at a time. Nothing else may write to the side that follows.
            Stop the application, then say --stop: it waits for the last rows and compares all tables.

            EXAMPLES
              trivet db follow root@old.example:forum
              trivet db follow root@old.example:forum --stop
              trivet db follow root@old.example:forum --back
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "USER@OLD:DATABASE; the estate has a database of the same name.") var source: String
    @Flag(help: "The old server follows the estate.") var back = false
    @Flag(help: "Wait for the last rows, compare, and end it.") var stop = false
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        try await OldDatabase(estate.context(assumeYes: yes), source: source).follow(back: back, stop: stop)
    }
}
