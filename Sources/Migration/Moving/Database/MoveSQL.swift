import Escaping
import Planning
import Systems

/// Runs SQL on the database servers of both sides of a move. Tests replace the paths.
struct MoveSQL: Sendable {
    var context: MoveContext
    var socket = DatabaseNames.socket
    var clientsDirectory = DatabaseNames.clients
    var certificateOptions = RouterSystem.certificateOptions
    var settingsDirectory = "/etc/mysql/mariadb.conf.d"
    /// The port at which a replica on the old server reaches the estate.
    var oldServerPort = 9781
    /// The target's databases that hold only an earlier copy. Their tables are dropped once a new dump has loaded.
    var disposableDatabases: Set<String> = []

    /// The timeout for statements whose work grows with the data. The server does that work, so its progress is hidden.
    static let longTimeout = Double(DatabaseCommands.longWorkTimeout)

    /// With `--binary-mode` the client runs no commands of its own, and with `--local-infile=0` it sends no files.
    private static let batchOptions = [
        "--batch", "--skip-column-names", "--binary-mode", "--local-infile=0", "--default-character-set=utf8mb4",
        "--max-allowed-packet=256M", "--init-command=SET wsrep_sync_wait = 1",
    ]

    private var rootLogin: [String] { ["--no-defaults", "--user=root", "--socket=\(socket)"] }

    /// Returns a client that logs in as root and reads SQL from standard input.
    func client(on side: MoveSide, options: [String] = []) -> Command {
        guard side == .estate else { return context.oldFunction(["sql"] + options) }
        return Command("mariadb", rootLogin + Self.batchOptions + options)
    }

    func dump(_ options: [String], on side: MoveSide) -> Command {
        guard side == .estate else { return context.oldFunction(["dump"] + options) }
        return Command("mariadb-dump", rootLogin + ["--max-allowed-packet=256M"] + options)
    }

    func owner(of database: String) throws -> String {
        guard let owner = context.request.owners[database] else {
            throw Failure(
                .invalid,
                "the estate has no database \(database)",
                next: "add it under `database.databases`, then run `trivet apply`"
            )
        }
        return owner
    }

    /// Returns the option file of a database's owner, which an apply creates.
    func login(of database: String) throws -> String { "\(clientsDirectory)/\(try owner(of: database)).cnf" }

    /// Returns a client of the estate with the rights of one database, for all SQL that the old server can influence.
    /// It bypasses the router, but shows the router's certificate, which the account requires.
    ///
    /// - Parameter member: the address of another member to connect to, instead of this host's.
    func ownerClient(of database: String, member: String? = nil, options: [String] = []) throws -> Command {
        var arguments = ["--defaults-file=\(try login(of: database))"]
        if let member {
            arguments += ["--protocol=tcp", "--host=\(member)", "--port=\(DatabaseNames.port)"]
        } else {
            arguments.append("--socket=\(socket)")
        }
        arguments += certificateOptions + Self.batchOptions
        return Command("mariadb", arguments + options)
    }

    /// Returns the client that reads and writes the contents of a database on a side.
    func contentClient(of database: String, on side: MoveSide, options: [String] = []) throws -> Command {
        side == .estate ? try ownerClient(of: database, options: options) : client(on: side, options: options)
    }

    /// Runs statements as root, and returns the rows of all their results.
    @discardableResult
    func rows(_ statements: String, on side: MoveSide, timeout: Double = 300) async throws -> [[String]] {
        try await rows(statements, by: client(on: side), at: context.title(of: side), timeout: timeout)
    }

    /// Runs statements with a given client. `place` names its server in error messages.
    @discardableResult
    func rows(_ statements: String, by client: Command, at place: String, timeout: Double = 300) async throws
        -> [[String]]
    {
        var command = client
        command.input = statements
        command.timeout = timeout
        let result = try await context.check(command, "a database query failed in \(place)")
        return result.output.splitBytes(at: "\n").map { line in
            line.splitBytes(at: "\t", keepingEmpty: true).map(Self.unescaped)
        }
    }

    /// Returns the last field of the first row, or an empty string if there is no row.
    func value(_ query: String, on side: MoveSide) async throws -> String {
        try await rows(query, on: side).first?.last ?? ""
    }

    func tables(of database: String, on side: MoveSide) async throws -> [DatabaseTable] {
        try await rows(DatabaseTable.query(of: database), on: side).compactMap { DatabaseTable(row: $0) }
    }

    /// Returns the tables that were created or written after a Unix time, or else all tables. MariaDB forgets the times
    /// of writes when it restarts.
    func tablesWritten(in database: String, on side: MoveSide, since time: Double?) async throws -> [String] {
        // MySQL 8 would otherwise report the times of up to a day ago.
        var query = """
            /*!80003 SET information_schema_stats_expiry = 0 */;
            SELECT table_name FROM information_schema.tables
            WHERE table_type <> 'VIEW' AND table_schema = \(Quote.sqlString(database))
            """
        if let time {
            query += " AND GREATEST(UNIX_TIMESTAMP(create_time), COALESCE(UNIX_TIMESTAMP(update_time), 0)) > \(time)"
        }
        return try await rows(query, on: side).compactMap(\.first).sorted()
    }

    /// Returns the status fields of each replication connection of a server.
    func replicas(on side: MoveSide) async throws -> [[String: String]] {
        let client = client(on: side, options: ["--column-names"])
        let table = try await rows("SHOW ALL SLAVES STATUS", by: client, at: context.title(of: side))
        return table.dropFirst().map { row in Dictionary(zip(table[0], row)) { first, _ in first } }
    }

    /// Undoes the escapes of the client's batch mode.
    private static func unescaped(_ field: String) -> String {
        field.splitBytes(at: #"\\"#, keepingEmpty: true)
            .map { $0.replacingBytes(#"\t"#, with: "\t").replacingBytes(#"\n"#, with: "\n") }
            .joined(separator: #"\"#)
    }
}
