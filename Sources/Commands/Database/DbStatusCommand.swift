import ArgumentParser
import Estate
import Operations
import Systems
import Workspace

struct DbStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show the health of the database cluster, its members and its databases.",
        discussion: """
            Any host can report on the whole cluster. If quorum is lost, the output shows the known state of each member
            and how to recover. Exits with code 1 if there is a problem.

            EXAMPLES
              trivet db status
              trivet db status --format json | jq .status.decision
            """
    )

    @OptionGroup var estate: EstateOption
    @OptionGroup var postgres: PostgresOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let known = try context.workspace.draft()
        let hasOnlyPostgres = self.postgres.isChosen || known.database == nil && known.postgres != nil
        let hasPostgres: Bool = known.postgres != nil || hasOnlyPostgres
        async let pending: PostgresAccess.Report? = hasPostgres ? try await PostgresAccess(context).report() : nil
        let mariaDB = hasOnlyPostgres ? nil : try await DatabaseClient(context, looks: true).report()
        let postgres = try await pending
        switch format {
        case .json: try Listing.json(BothEngines(mariaDB: mariaDB, postgres: postgres))
        case .text:
            let texts = [mariaDB.map(DatabaseText.render), postgres.map { PostgresText.render($0, of: known.name) }]
            print(texts.compactMap(\.self).joined(separator: "\n\n"))
        }
        let problems: [String] = (mariaDB?.problems ?? []) + (postgres?.problems ?? [])
        if !problems.isEmpty { throw SilentExit(status: ExitCode.failed.rawValue) }
    }
}

/// Formats the text output of `trivet db status`.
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
                "These tables are not replicated, so they are empty on other members. Convert them with `ALTER TABLE … ENGINE=InnoDB`:",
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
        return databases.isEmpty && users.isEmpty
            ? [] : ["", "On the server, but not in the estate file:"] + databases + users
    }

    static func line(_ status: DatabaseStatus) -> String {
        let canWrite = status.members.contains { $0.state?.isPrimary == true }
        let state = canWrite ? "the databases are available" : "the databases are unavailable"
        let tolerance = status.refusal.map { "not fault-tolerant: \($0)" }
        return "\(state); \(tolerance ?? "the estate can survive the loss of any one host")"
    }
}

/// A row of the member table in `trivet db status`.
struct DatabaseRow: Listable {
    var member: DatabaseStatus.Member
    var engine: DatabaseEngine

    static let columns = ["HOST", "STATE", "CHANGE", "BEHIND", "CONNECTIONS", "VERSION", "UP"]

    func encode(to encoder: any Encoder) throws { try member.encode(to: encoder) }

    var cells: [String] {
        guard let state = member.state else { return [member.host, "no response", "", "", "", "", ""] }
        let live = state.live
        let change = state.reached.map { "\($0.change)" } ?? "-"
        return [
            member.host, state.words(engine: engine), engine == .galera ? change : "-",
            live.map { "\($0.queue)" } ?? "-",
            live.map { "\($0.connections)" } ?? "-", live?.version ?? "-", live.map { Age.text($0.seconds) } ?? "-",
        ]
    }
}
