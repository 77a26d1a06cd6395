package import Import
import Planning

/// The databases of an old server, or one of them.
package struct OldDatabase: Workflow {
    package let context: OperationContext
    private let source: String
    private let login: String
    private let name: String?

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

    /// What would behave differently in Galera.
    package func findings() async throws -> [OldDatabases.Finding] {
        let link = try await OldLink(login, context)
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
        return databases.findings(of: name.map { [$0] } ?? Array(databases.sizes.keys))
    }

    /// Asks, and runs the statements that fix the findings.
    package func run(_ statements: [String]) async throws {
        try dialogue.agree(
            "Writes to each table wait while it is rebuilt. Run them at \(login)?",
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
            throw Failure(.invalid, "`\(source)` names no database", next: "write \(source):DATABASE")
        }
        let client = try DatabaseClient(context)
        try client.database(name)
        var link = try await OldLink(login, context)
        link.app = "db_\(name)"
        link.plan.databases = [name]
        link.isBack = back
        if !stop {
            try await link.checkSequences()
            say(MoveWarnings.whileFollowing([name]))
        }
        try dialogue.agree(
            "Replace all of \(name) \(back ? "at \(login)" : "here")?",
            otherwise: "nothing was changed",
            unless: stop
        )
        // Following must end when the old server is gone, too.
        do { try await link.open(warns: !stop) } catch  where stop { say("\(error)") }
        try await link.perform(stop ? "stop_following" : "follow_alone")
        if !stop { say("\(name) follows until `trivet db follow \(source)\(back ? " --back" : "") --stop`.") }
    }
}
