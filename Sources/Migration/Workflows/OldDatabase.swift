import Estate
package import Operations
import Planning

/// Checks, fixes and replicates the databases of a server that is being migrated.
package struct OldDatabase: Workflow {
    package let context: OperationContext
    private let source: String
    private let login: String
    private let name: String?

    /// Creates the workflow for one old server, or for one of its databases.
    ///
    /// - Parameter source: `USER@OLD[:PORT][:DATABASE]`.
    package init(_ context: OperationContext, source: String) {
        self.context = context
        self.source = source
        if let colon = source.lastIndex(of: ":"), Int(source[colon...].dropFirst()) == nil {
            login = String(source[..<colon])
            name = String(source[colon...].dropFirst())
        } else {
            login = source
            name = nil
        }
    }

    /// Returns the database objects that would behave differently in Galera.
    ///
    /// - Parameter toFix: whether the findings will be fixed. Databases that stay behind must not be altered.
    package func findings(toFix: Bool) async throws -> [OldDatabases.Finding] {
        let link = try await OldLink(login, context)
        let databases = try await link.readDatabases()
        if let name, databases.sizes[name] == nil {
            throw Failure.unknown("\(login) has no database", [name], among: databases.sizes.keys.sorted())
        }
        let earlier: [String] = ["5.", "8.", "10.", "11.0.", "11.1.", "11.2.", "11.3.", "11.4."]
        if let version = databases.version, earlier.contains(where: { version.utf8.starts(with: $0.utf8) }) {
            dialogue.say(
                "note: Debian 13's MariaDB has other default collations than this server, and rejects some concurrent writes with error 1020. To avoid both, set `defaults: mariadb-10` under `database` before the move."
            )
        }
        if let name { return databases.findings(of: [name]) }
        let all = databases.sizes.keys.sorted()
        let declared: [String] = link.estate.database?.databases.map(\.name) ?? []
        let chosen = try Self.databasesToCheck(all, declared: declared, toFix: toFix, login: login)
        let skipped = all.filter { !chosen.contains($0) }.joined(separator: ", ")
        if !skipped.isEmpty { say("note: skipping the databases that are not in the estate file: \(skipped)") }
        return databases.findings(of: chosen)
    }

    /// Chooses the databases that the estate file declares. Before any is adopted, a mere check covers all of them.
    static func databasesToCheck(_ all: [String], declared: [String], toFix: Bool, login: String) throws -> [String] {
        let adopted = all.filter { declared.contains($0) }
        guard adopted.isEmpty else { return adopted }
        guard toFix, !all.isEmpty else { return all }
        throw Failure(
            .refused,
            "the estate file has none of the databases at \(login), so nothing was changed",
            next: "run `trivet adopt \(login)` first, or `trivet db check \(login):DATABASE --fix`"
        )
    }

    /// Runs the SQL statements that fix the findings on the old server, after a confirmation.
    package func run(_ statements: [String]) async throws {
        try dialogue.agree(
            "Writes to each table wait while it is rebuilt. Run these statements at \(login)?",
            otherwise: "nothing was changed"
        )
        try await OldLink(login, context).run(
            "set -- sql\n" + MovePlan().oldScript(of: "all", names: []),
            input: statements.joined(separator: "\n")
        )
    }

    /// Starts or ends the replication between the old server and the estate.
    package func follow(back: Bool, stop: Bool) async throws {
        guard let name else {
            throw Failure(.invalid, "`\(source)` names no database", next: "use \(source):DATABASE")
        }
        let client = try DatabaseClient(context)
        try client.database(name)
        var link = try await OldLink(login, context)
        link.app = "db_\(name)"
        link.plan.databases = [name]
        link.isBack = back
        if !stop { say(MoveWarnings.whileFollowing([name])) }
        try dialogue.agree(
            "Replace all of \(name) \(back ? "at \(login)" : "here")? Its tables are kept in another database.",
            otherwise: "nothing was changed",
            unless: stop
        )
        // Stopping the replication must work even if the old server is gone.
        do { try await link.open(warns: !stop) } catch  where stop { say("\(error)") }
        try await link.perform(stop ? .stopFollowing : .follow)
        if !stop {
            say("\(name) replicates until you run `trivet db follow \(source)\(back ? " --back" : "") --stop`.")
        }
    }
}
