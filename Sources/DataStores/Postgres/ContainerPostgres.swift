import Escaping
import Estate
import FoundationEssentials
package import Planning
package import Systems

/// The PostgreSQL server in a stack's container, as `trivet db move` uses it.
package struct ContainerPostgres: Sendable {
    /// The database into which a dump is loaded, and the role that loads it. `client-postgres.sh` expects this name.
    package static let loading = "trivet_moving_1"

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

    /// Runs statements in the database ``loading`` as the role that loads it, which has no other rights.
    @discardableResult
    package func queryLoad(_ sql: String) async throws -> [String] { try await run("sql_as_mover", input: "\(sql)\n") }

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

    /// Creates the database ``loading`` with the locale of another, and returns the command that fills it with the SQL of
    /// a ``PostgresTransfer``.
    ///
    /// - Parameter dumpedOwner: the database's owner in the estate.
    package func beginLoad(like model: ContainerDatabase, from dumpedOwner: String) async throws -> Command {
        try await discardLoad()
        let locale = [
            ("ENCODING", model.encoding), ("LC_COLLATE", model.collation), ("LC_CTYPE", model.characterTypes),
        ]
        let options = locale.map { "\($0) \(Quote.postgresString($1))" }.joined(separator: " ")
        // Before version 13, only a superuser can create any extension. The role gets that right if the owner has it.
        let creation = """
            CREATE ROLE \(Self.loading);
            SELECT 'ALTER ROLE \(Self.loading) SUPERUSER' FROM pg_roles WHERE rolname = \(Quote.postgresString(model.owner))
              AND rolsuper AND current_setting('server_version_num')::int < 130000 \\gexec
            CREATE DATABASE \(Self.loading) OWNER \(Self.loading) TEMPLATE template0 \(options);
            """
        try await query(creation, in: "template1")
        let helpers = PostgresLoadHelpers.creation(for: Self.loading, owner: model.owner, dumpedOwner: dumpedOwner)
        try await query(helpers, in: Self.loading)
        try await query(LoadingRole(Self.loading).sharingOfPolicies(with: dumpedOwner), in: Self.loading)
        do {
            try await queryLoad("")
        } catch var failure as Failure where failure.kind == .refused {
            failure.next =
                "let the role \(Self.loading) log in from 127.0.0.1 in the server's pg_hba.conf, and try again"
            throw failure
        }
        return command("load_moved")
    }

    package func discardLoad() async throws {
        try await run("drop_matching", [Self.loading])
        try await query("DROP ROLE IF EXISTS \(Self.loading);", in: "template1")
    }

    /// Gives a database's owner, grants and name to the loaded one, and returns the name under which the previous data is
    /// kept.
    ///
    /// - Parameters:
    ///   - stamp: the digits of the current time.
    ///   - warn: receives the server's error for each grant that could not be repeated.
    package func finishLoad(as model: ContainerDatabase, stamp: String, warn: (String) -> Void) async throws -> String {
        try await query(PostgresLoadHelpers.removal, in: Self.loading)
        try await queryLoad("ANALYZE;")
        try await query(LoadingRole(Self.loading).handover(to: model.owner), in: Self.loading)
        try await query("DROP ROLE \(Self.loading);", in: "template1")
        for error in try await run("copy_rights", [model.name, Self.loading]) { warn(error) }
        try await run("swap_moved", ["trivet_replaced_\(stamp)", model.name])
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
