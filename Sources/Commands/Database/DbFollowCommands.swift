internal import ArgumentParser
internal import Estate
internal import Import
internal import Planning

/// `USER@OLD[:PORT][:DATABASE]`
private func parts(of source: String) -> (login: String, database: String?) {
    guard let colon = source.lastIndex(of: ":"), Int(source[colon...].dropFirst()) == nil else { return (source, nil) }
    return (String(source[..<colon]), String(source[colon...].dropFirst()))
}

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
        let (login, name) = parts(of: source)
        let link = try await OldLink(login, estate.workspace())
        let databases = try await link.read("only_databases").databases
        guard databases.version != nil else {
            throw Failure(
                .refused,
                "no MariaDB or MySQL answers root at \(login)",
                next: "write its password into /root/.my.cnf there"
            )
        }
        if let name, databases.sizes[name] == nil {
            throw Failure.unknown("\(login) has no database", [name], among: databases.sizes.keys.sorted())
        }
        let findings = databases.findings(of: name.map { [$0] } ?? Array(databases.sizes.keys))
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
            try Terminal.agree(
                "Writes to each table wait while it is rebuilt. Run them at \(login)?",
                otherwise: "nothing was changed",
                isSaid: yes
            )
            try await link.run(
                "set -- sql\n" + MovePlan().oldScript(of: "all", names: []),
                input: statements.joined(separator: "\n")
            )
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
        guard case (let login, let name?) = parts(of: source) else {
            throw Failure(.invalid, "`\(source)` names no database", next: "write \(source):DATABASE")
        }
        let view = try DbView(estate)
        try view.database(name)
        var link = try await OldLink(login, view.workspace)
        (link.app, link.plan.databases, link.isBack) = ("db_\(name)", [name], back)
        try Terminal.agree(
            "Replace all of \(name) \(back ? "at \(login)" : "here")?",
            otherwise: "nothing was changed",
            isSaid: yes || stop
        )
        // Following must end when the old server is gone, too.
        do { try await link.open(isSaid: yes, warns: !stop) } catch  where stop { Terminal.say("\(error)") }
        try await link.perform(stop ? "stop_following" : "follow_alone")
        if !stop { Terminal.say("\(name) follows until `trivet db follow \(source)\(back ? " --back" : "") --stop`.") }
    }
}
