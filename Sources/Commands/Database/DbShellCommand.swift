import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems
import Workspace

struct DbShellCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shell",
        abstract: "Open the MariaDB client or psql for a database.",
        discussion: """
            The client logs in as the database's own user. With --root it connects directly to a member as its
            superuser. You can pipe statements to standard input, which goes to the client without a size limit.

            EXAMPLES
              trivet db shell forum
              trivet db shell forum --user reporter
              echo 'SELECT count(*) FROM posts' | trivet db shell forum
              trivet db shell --root
              trivet db shell forum --copy forum
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database. Required unless you use --root.", completion: .estate(.databases)) var database:
        String?
    @Option(help: ArgumentHelp("Log in as this user of the estate.", valueName: "name"), completion: .estate(.users))
    var user: String?
    @Flag(help: "Connect directly to a database member as its superuser.") var root = false
    @Option(help: ArgumentHelp("Run the client on this host.", valueName: "name"), completion: .estate(.hosts))
    var host: String?
    @Option(
        help: ArgumentHelp("Open the database in the copy of this stack.", valueName: "stack"),
        completion: .estate(.stacks)
    )
    var copy: String?
    @OptionGroup var postgres: PostgresOption

    func validate() throws {
        if copy != nil, user != nil || host != nil {
            throw ValidationError("--copy cannot be combined with --user or --host")
        }
    }

    func run() async throws {
        if let copy {
            let client = CopyClient(try estate.context())
            try ProcessReplacement.become(
                await client.shell(of: copy, in: database, asRoot: root, terminal: Terminal.isInteractive)
            )
        }
        if let access = try await PostgresAccess.meant(
            estate.context(),
            database: database,
            isChosen: postgres.isChosen
        ) {
            let role = root ? PostgresNames.superuser : user
            let psql = try await access.shell(in: database, as: role, on: host, terminal: Terminal.isInteractive)
            try ProcessReplacement.become(psql)
        }
        let client = try DatabaseClient(estate.context(), looks: true)
        let place = try await place(client)
        let login = root ? ["--no-defaults", "--socket=\(DatabaseNames.socket)"] : try login(client)
        // Over SSH the client has no locale, and would take the operator's text for Latin-1.
        let options = login + ["--default-character-set=utf8mb4"]
        let script = Command("mariadb", options + (database.map { [$0] } ?? [])).description
        try ProcessReplacement.become(
            await client.workspace.connector.sharedCommand(
                for: place,
                script: "exec \(script)",
                terminal: Terminal.isInteractive
            )
        )
    }

    private func place(_ client: DatabaseClient) async throws -> Host {
        if let host { return try client.estate.chosen(host) }
        return try client.server(try await client.status())
    }

    private func login(_ client: DatabaseClient) throws -> [String] {
        guard let database else {
            throw Failure(.invalid, "no database was named", next: "run `trivet db shell NAME`, or add --root")
        }
        try client.database(database)
        guard let user else { return client.login(owning: database) }
        guard client.spec.allUsers.contains(where: { $0.name == user }) else {
            throw Failure.unknown("the databases have no user", [user], among: client.spec.allUsers.map(\.name))
        }
        return ["--defaults-extra-file=\(DatabaseNames.client(user))"]
    }
}

struct DbDumpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dump",
        abstract: "Write a consistent SQL dump of a database to standard output.",
        discussion: """
            The dump does not block applications. That of MariaDB comes from a member other than the writer if
            possible, and skips broken views with a warning. The progress goes to standard error.

            EXAMPLES
              trivet db dump forum > forum.sql
              trivet db dump forum | zstd > forum.sql.zst
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "The database.", completion: .estate(.databases)) var database: String

    func run() async throws {
        if let access = try await PostgresAccess.meant(estate.context(), database: database) {
            return try await Self.download(access.dump(of: database), in: access.context)
        }
        let client = try DatabaseClient(estate.context(), looks: true)
        let host = try client.server(try await client.status(), isReader: true)
        if !client.spec.databases.contains(where: { $0.name == database }) {
            // The server can have databases that the estate file does not list, such as restored copies.
            if let refusal = Self.refusal(of: database, among: try await client.contents(on: host)) { throw refusal }
        }
        let script = DatabaseDump.command(database).description
        let dump = await client.workspace.connector.sharedCommand(for: host, script: "exec \(script)")
        try await Self.download(dump, in: client.context)
    }

    /// A dump that goes to the terminal shows its own progress. After `2>&1`, progress would end up in the SQL.
    private static func download(_ dump: Planning.Command, in context: OperationContext) async throws {
        if StandardOutput.isTerminal || StandardOutput.takesErrors { try ProcessReplacement.become(dump) }
        let status: Int32 = try await DumpDownload(context).run(dump)
        if status != 0 { throw SilentExit(status: status) }
    }
}

extension DbDumpCommand {
    static func refusal(of database: String, among contents: DatabaseContents) -> Failure? {
        let known = contents.databases
        return known.contains(database) ? nil : .unknown("there is no database", [database], among: known)
    }
}

struct DbUsersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "users",
        abstract: "List database users and their privileges.",
        discussion: """
            EXAMPLES
              trivet db users
              trivet db users --format json | jq '.[].name'
            """
    )

    @OptionGroup var estate: EstateOption
    @Option(help: "Choose the output format.") var format = OutputFormat.text

    func run() async throws {
        let context = try estate.context()
        let known = try context.workspace.draft()
        let hasOnlyPostgres = known.database == nil && known.postgres != nil
        let mariaDB = hasOnlyPostgres ? [] : try await Self.rows(of: DatabaseClient(context, looks: true))
        let postgres = known.postgres == nil ? [] : try await Self.rows(of: PostgresAccess(context))
        try Listing.print(mariaDB + postgres, as: format)
    }

    private static func rows(of access: PostgresAccess) async throws -> [DatabaseUserRow] {
        let contents = try await access.contents()
        let kept = contents.keptUsers(beside: access.spec)
        let names = contents.roles.map(\.name).filter { name in
            kept.contains(name) || access.spec.allUsers.contains { $0.name == name }
        }
        return names.map { name in
            DatabaseUserRow(
                name: name,
                place: "PostgreSQL",
                isKept: kept.contains(name),
                rights: contents.rights(of: name)
            )
        }
    }

    private static func rows(of client: DatabaseClient) async throws -> [DatabaseUserRow] {
        let contents = try await client.contents(on: try client.server(try await client.status(), isReader: true))
        let kept = client.extra(contents).accounts
        let named = client.spec.allUsers
        let rows = contents.accounts
            .filter { account in kept.contains(account.id) || named.contains { $0.name == account.name } }
            .map { account in
                DatabaseUserRow(
                    name: account.name,
                    place: account.place,
                    isKept: kept.contains(account.id),
                    routing: named.first { $0.name == account.name }?.routing.rawValue,
                    rights: account.grants.filter { !$0.hasPrefix("USAGE ") }
                )
            }
        return rows.sorted { ($0.name, $0.place) < ($1.name, $1.place) }
    }
}

struct DatabaseUserRow: Listable, Decodable, Sendable {
    var name: String
    var place: String
    /// Whether the user exists on the server although the estate file does not list it.
    var isKept: Bool
    var routing: String?
    var rights: [String]

    static let columns = ["USER", "FROM", "ROUTING", "RIGHTS"]
    var cells: [String] {
        [name, place, isKept ? "not in the estate" : routing ?? "-", rights.joined(separator: "; ")]
    }
}
