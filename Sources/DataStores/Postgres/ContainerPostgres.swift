import Escaping
import Estate
import FoundationEssentials
package import Planning
package import Systems

/// The PostgreSQL server in a stack's container, as `trivet db move` uses it.
package struct ContainerPostgres: Sendable {
    /// The database into which a dump is loaded. The action `swap` expects this name.
    package static let loading = "trivet_loading_1"

    package let service: String
    private let container: String
    /// The ID of the user who can log in, or nil for the container's default.
    private var user: Int?
    private let runner: CommandRunner

    /// Finds the service's container on a host, and a login. A server may admit only its own user or root.
    package init(_ service: String, run: @escaping CommandRunner) async throws {
        self.service = service
        runner = run
        container = try await run(StackDumps.containers(of: service)).lines.last ?? ""
        let first = try await run(command("ready"))
        guard !first.succeeded else { return }
        let owner = try await run(command("owner")).lines.first.flatMap { Int($0) }
        for candidate in [owner, 0] where candidate != nil {
            user = candidate
            if try await run(command("ready")).succeeded { return }
        }
        throw Failure(
            .refused,
            "cannot log in to a PostgreSQL server in \(service)",
            words: Failure.tail(first.errors, lines: 3),
            next: "see `trivet logs \(service)` and docs/guides/stack-databases.md#dumps"
        )
    }

    /// Runs statements as the superuser, and returns the lines of their results.
    @discardableResult
    package func query(_ sql: String, in database: String) async throws -> [String] {
        try await run("sql_in", [database], input: "SET search_path = pg_catalog, pg_temp;\n\(sql)\n")
    }

    package func databases() async throws -> [ContainerDatabase] {
        var all: [ContainerDatabase] = []
        for name in try await run("databases") {
            let text = try await query(ContainerDatabase.query, in: name).joined(separator: "\n")
            all.append(try JSONDecoder().decode(ContainerDatabase.self, from: Data(text.utf8)))
        }
        return all
    }

    package func dump(of database: String, withRows: Bool) -> Command {
        command("dump_one", [database] + (withRows ? [] : ["--schema-only"]))
    }

    /// Creates the database ``loading`` with the owner and locale of another, and returns the command that fills it with
    /// the output of ``PostgresUnload``.
    package func beginLoad(like model: ContainerDatabase) async throws -> Command {
        try await discardLoad()
        let locale = [
            ("ENCODING", model.encoding), ("LC_COLLATE", model.collation), ("LC_CTYPE", model.characterTypes),
        ]
        let options = locale.map { "\($0) \(Quote.postgresString($1))" }.joined(separator: " ")
        let owner = Quote.postgresName(model.owner)
        try await query(
            "CREATE DATABASE \(Self.loading) OWNER \(owner) TEMPLATE template0 \(options);",
            in: "template1"
        )
        try await query(PostgresLoadHelpers.creation(for: model.owner, owner: model.owner), in: Self.loading)
        return command("load_as", [model.owner, Self.loading])
    }

    package func discardLoad() async throws { try await run("drop_matching", [Self.loading]) }

    /// Gives a database's name and grants to the loaded one, and returns the name under which the previous data is kept.
    ///
    /// - Parameter stamp: the digits of the current time.
    package func finishLoad(as database: String, stamp: String) async throws -> String {
        try await query("\(PostgresLoadHelpers.removal) ANALYZE;", in: Self.loading)
        try await run("copy_rights", [database, Self.loading])
        try await run("swap", ["trivet_replaced_\(stamp)", database])
        return "trivet_replaced_\(stamp)_1"
    }

    @discardableResult
    private func run(_ action: String, _ arguments: [String] = [], input: String = "") async throws -> [String] {
        var command = command(action, arguments)
        (command.input, command.timeout) = (input, 86_400)
        let result = try await runner(command)
        guard !result.succeeded else { return result.lines }
        throw Failure(
            .refused,
            "a request to PostgreSQL in \(service) failed",
            words: Failure.tail(result.errors, lines: 4),
            next: "trivet logs \(service)"
        )
    }

    private func command(_ action: String, _ arguments: [String] = []) -> Command {
        StackDumps.exec(StackDumps.client(.postgres, action, arguments), in: container, as: user)
    }
}
