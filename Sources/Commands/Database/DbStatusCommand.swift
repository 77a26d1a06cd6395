import ArgumentParser
import Estate
import Operations
import Systems

/// `trivet db status`
struct DbStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Can the databases be written to, and can a host fail? Then each member, and what there is.",
        discussion: """
            Any host answers for all. Where quorum is lost it says what is known of each member and what may be done. Ends
            with code 1 when something is not well.

            EXAMPLES
              trivet db status
              trivet db status --format json | jq .status.decision
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func run() async throws {
        let client = try DatabaseClient(estate.context(), looks: true)
        let report = try await client.report()
        switch format {
        case .json: try Listing.json(report)
        case .text: print(DatabaseText.render(report))
        }
        if !report.problems.isEmpty { throw EndedWith(status: ExitCode.failed.rawValue) }
    }
}

/// The state of the databases as people read it.
enum DatabaseText {
    static func render(_ report: DatabaseReport) -> String {
        let status = report.status
        let line = line(status)
        var parts = ["\(report.estate): \(report.problems.isEmpty ? Paint.green(line) : Paint.red(line))"]
        parts += report.problems.map { "  \(Paint.red("✗")) \(Terminal.visible($0))" }
        if status.engine == .mariadb,
            let note = status.members.first?.state.flatMap(DatabaseStatus.note(onSingleServer:))
        {
            parts.append("  \(Paint.yellow("!")) \(Terminal.visible(note))")
        }
        if let decision = status.decision {
            parts += ["", "Manual action required:"] + decision.split(separator: "\n").map { "  \($0)" }
        } else if let waiting = status.waiting {
            parts.append("  \(Paint.yellow("↻")) waiting for \(waiting)")
        }
        let rows = status.members.map { DatabaseRow(member: $0, engine: status.engine) }
        parts += ["", Listing.table(rows)]
        if let writer = status.writer, status.engine == .galera {
            let epoch = status.epoch.map { $0 > 0 ? ", epoch \($0)" : "" } ?? ""
            parts += ["", "WRITER  \(writer)\(epoch)"]
        }
        if !report.databases.isEmpty { parts += ["", "DATABASES  \(report.databases.joined(separator: ", "))"] }
        if let reason = report.unlisted { parts += ["", "\(Paint.yellow("!")) \(reason)"] }
        parts += kept(report)
        if !report.alone.isEmpty {
            parts += [
                "",
                "Not replicated, so that other members find them empty; `ALTER TABLE … ENGINE=InnoDB` changes that:",
            ]
            parts += report.alone.map { "  \(Paint.yellow("!")) \($0)" }
        }
        return (parts + keyless(report.withoutPrimaryKey)).joined(separator: "\n")
    }

    private static func keyless(_ tables: [KeylessTable]) -> [String] {
        guard !tables.isEmpty else { return [] }
        let heading = [
            "", "These tables have no primary key. Changing many of their rows holds up the writes of all databases.",
            "Add a key in `trivet db shell DATABASE`. Writes wait for that too, so choose a quiet time for a large table.",
        ]
        return heading
            + tables.flatMap { table -> [String] in
                [
                    "  \(Paint.yellow("!")) \(Terminal.visible(table.name)), about \(table.rows) rows",
                    "    \(Terminal.visible(table.remedy))",
                ]
            }
    }

    private static func kept(_ report: DatabaseReport) -> [String] {
        let databases = report.keptDatabases.map { "  \(Paint.yellow("!")) the database \($0): `trivet db drop \($0)`" }
        let users = report.keptUsers.map { account in
            let name = account.split(separator: "@").first.map(String.init) ?? account
            return "  \(Paint.yellow("!")) the user \(account): `trivet db drop --user \(name)`"
        }
        return databases.isEmpty && users.isEmpty ? [] : ["", "Not in the estate file, and kept:"] + databases + users
    }

    static func line(_ status: DatabaseStatus) -> String {
        let canWrite = status.members.contains { $0.state?.isPrimary == true }
        let state = canWrite ? "the databases can be used" : "the databases are unavailable"
        return "\(state); \(status.refusal.map { "no host can fail right now: \($0)" } ?? "any one host can fail")"
    }
}

/// One member as a row.
struct DatabaseRow: Listable {
    var member: DatabaseStatus.Member
    var engine: DatabaseEngine

    static let columns = ["HOST", "STATE", "CHANGE", "BEHIND", "CONNECTIONS", "VERSION", "UP"]

    func encode(to encoder: any Encoder) throws { try member.encode(to: encoder) }

    var cells: [String] {
        guard let state = member.state else { return [member.host, "no answer", "", "", "", "", ""] }
        let live = state.live
        let change = state.reached.map { "\($0.change)" } ?? "-"
        return [
            member.host, state.words(engine: engine), engine == .galera ? change : "-",
            live.map { "\($0.queue)" } ?? "-",
            live.map { "\($0.connections)" } ?? "-", live?.version ?? "-", live.map { Age.text($0.seconds) } ?? "-",
        ]
    }
}
