import Escaping
import Planning

/// The replication of one database to one side of a move. Its connection in MariaDB is named after the database.
struct DatabaseReplica: Sendable {
    let sql: MoveSQL
    let database: String
    let side: MoveSide

    static let optionFilePrefix = "99-trivet-follow-"

    private var context: MoveContext { sql.context }
    private var connection: String { Quote.sqlString(database) }
    private var user: String { Quote.sqlString("follow_\(database)") }
    private var optionFile: String { "\(sql.settingsDirectory)/\(Self.optionFilePrefix)\(database).cnf" }
    var relay: ReplicationRelay { ReplicationRelay(sql: sql, replica: side) }

    /// Returns the fields of `SHOW SLAVE STATUS`, or nil if the database is not replicated to this side.
    func status() async throws -> [String: String]? { try await sql.replicas(on: side).first(where: isOwn) }

    private func isOwn(_ status: [String: String]) -> Bool {
        status["Connection_name"]?.lowercased() == database.lowercased()
    }

    /// Loads a dump and starts the replication, unless it already runs for the source's current tables.
    func start() async throws {
        // Replication in the other direction would bring the dump back, and drop its own source.
        try await DatabaseReplica(sql: sql, database: database, side: side.other).stop()
        try await refuseOtherReplicas()
        var hasNewID = false
        if side == .estate { hasNewID = try await ReplicaServerID(sql: sql).claim() }
        let tables = try await sql.tables(of: database, on: side.other)
        if let status = try await status() {
            let isRunning = status["Slave_SQL_Running"] == "Yes" && status["Slave_IO_Running"] != "No"
            let wanted = ReplicationFilter(database: database, allowing: tables)
            if isRunning, !hasNewID, ReplicationFilter(database: database, status: status) == wanted {
                if status["Slave_IO_Running"] != "Yes" { _ = try await relay.open() }
                return
            }
            context.say("\(database) is loaded again, because its tables have changed or its replication has stopped.")
            try await disconnect()
        }
        do {
            try await prepareOldServer()
            try await loadAndConnect(sourceTables: tables)
        } catch {
            try? await stop()
            try? await dropUser()
            throw error
        }
    }

    /// A source accepts only one connection from each replica server.
    private func refuseOtherReplicas() async throws {
        guard let other = try await sql.replicas(on: side).first(where: { !isOwn($0) }) else { return }
        let name = other["Connection_name"] ?? ""
        throw Failure(
            .refused,
            "the database \(name) is already being replicated",
            next: "finish its move, or run `trivet db follow \(context.request.server):\(name) --stop`"
        )
    }

    private func prepareOldServer() async throws {
        guard side == .estate else {
            try await context.check(context.oldFunction(["pause_events", database]), "pausing the old events failed")
            return
        }
        try await context.check(
            context.oldFunction(["log_changes"], timeout: MoveSQL.longTimeout),
            "enabling the binary log on \(context.request.server) failed",
            next: "start MariaDB there with `log_bin`, `log_slave_updates`, `binlog_format=ROW` and `server_id=2`, "
                + "then run the same command again"
        )
    }

    private func loadAndConnect(sourceTables: [DatabaseTable]) async throws {
        let password = Digest.hex((0..<15).map { _ in UInt8.random(in: 0...255) })
        let account = """
            CREATE OR REPLACE USER \(user)@localhost IDENTIFIED BY \(Quote.sqlString(password));
            GRANT REPLICATION SLAVE ON *.* TO \(user)@localhost
            """
        try await run(account, on: side.other, hiding: password)
        let port = try await relay.open()
        let position = try await DumpTransfer(sql: sql, database: database).loadForReplication()
        let loaded = Set(try await sql.tables(of: database, on: side))
        let filter = ReplicationFilter(database: database, allowing: loaded.intersection(sourceTables))
        // MariaDB resumes the replication after a restart, so the filter must be on the disk first.
        let writing = #"cat > "$0.next"; chmod 644 "$0.next"; mv "$0.next" "$0"; sync "$0" "${0%/*}""#
        try await context.check(
            Command("sh", ["-ec", writing, optionFile], input: filter.optionFile),
            on: side,
            "writing \(optionFile) in \(context.title(of: side)) failed"
        )
        let statements = """
            CHANGE MASTER \(connection) TO MASTER_HOST='127.0.0.1', MASTER_PORT=\(port), MASTER_USER=\(user),
                MASTER_PASSWORD=\(Quote.sqlString(password)), MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0, MASTER_CONNECT_RETRY=2,
                MASTER_USE_GTID=no, MASTER_LOG_FILE=\(Quote.sqlString(position.file)), MASTER_LOG_POS=\(position.offset);
            \(filter.statements)
            START SLAVE \(connection)
            """
        try await run(statements, on: side, hiding: password)
    }

    /// Keeps a password out of the error message, in which the client repeats the failed statement.
    private func run(_ statements: String, on side: MoveSide, hiding password: String) async throws {
        do {
            try await sql.rows(statements, on: side)
        } catch var failure as Failure {
            failure.words = failure.words?.replacingBytes(password, with: "[secret]")
            throw failure
        }
    }

    /// Waits until the replica has all changes that the source has now.
    ///
    /// - Parameter stallSeconds: the seconds after which a replica that has not advanced counts as stuck.
    func catchUp(stallSeconds: Int) async throws {
        let goal = try await sourcePosition()
        let wait =
            "SELECT MASTER_POS_WAIT(\(Quote.sqlString(goal.file)), \(goal.offset), \(stallSeconds), \(connection))"
        var reached: String?
        while true {
            let result = try await sql.rows(wait, on: side, timeout: Double(stallSeconds + 60)).first?.first ?? ""
            if UInt64(result) != nil { return }
            let status = try await status() ?? [:]
            guard result == "-1", status["Exec_Master_Log_Pos"] != reached else {
                throw Failure(
                    .failed,
                    "replication of the database \(database) is not catching up",
                    words: ["Last_IO_Error", "Last_SQL_Error"].compactMap { status[$0] }.joined(separator: "\n"),
                    next: "run the move or `trivet db follow` again. It loads a new dump if replication has stopped."
                )
            }
            reached = status["Exec_Master_Log_Pos"]
        }
    }

    private func sourcePosition() async throws -> BinaryLogPosition {
        // The read makes a Galera member apply the writes that other members have acknowledged.
        let query = """
            SET @wait = (SELECT IF(COUNT(*), 'SET wsrep_sync_wait = 1', 'DO 0') FROM information_schema.global_variables
                WHERE variable_name = 'WSREP_SYNC_WAIT');
            PREPARE setting FROM @wait; EXECUTE setting; SELECT 1 FROM mysql.db LIMIT 0; SHOW MASTER STATUS
            """
        let row = try await sql.rows(query, on: side.other).first ?? []
        guard row.count >= 2, let position = BinaryLogPosition(file: row[0], offset: row[1]) else {
            throw Failure(
                .failed,
                "MariaDB in \(context.title(of: side.other)) reports no valid position in its binary log",
                next: "enable `log_bin` there, then run the same command again"
            )
        }
        return position
    }

    /// Ends the replication, and keeps the data. Stopping the estate's replica works without the old server.
    func stop() async throws {
        let replicas = try await sql.replicas(on: side)
        if replicas.contains(where: isOwn) { try await disconnect() }
        try await context.check(Command("rm", ["-f", optionFile]), on: side, "removing \(optionFile) failed")
        guard replicas.allSatisfy(isOwn) else { return }
        if side == .estate { try await ReplicaServerID(sql: sql).release() }
        try await relay.close()
    }

    private func disconnect() async throws {
        let statements = "STOP SLAVE \(connection); RESET SLAVE \(connection) ALL"
        try await sql.rows(statements, on: side, timeout: 3600)
    }

    func dropUser() async throws { try await sql.rows("DROP USER IF EXISTS \(user)@localhost", on: side.other) }
}
