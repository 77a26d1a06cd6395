import Escaping
import FoundationEssentials
import Planning

/// The database steps of a move and of `trivet db follow`. See docs/internals/database.md, "Following an old database".
struct DatabaseMove: Sendable {
    var sql: MoveSQL

    /// The seconds that a replica may spend on one transaction while the application runs.
    private static let warmStallSeconds = 3600
    private static let outageStallSeconds = 15

    init(context: MoveContext) { sql = MoveSQL(context: context) }

    private var context: MoveContext { sql.context }
    private var request: MoveRequest { context.request }
    private var replicas: [DatabaseReplica] {
        request.plan.databases.map { DatabaseReplica(sql: sql, database: $0, side: request.target) }
    }

    /// Estimates the disk space that the databases and their binary log take on the target.
    func kilobytesNeeded() async throws -> Int {
        guard !replicas.isEmpty else { return 0 }
        let query = """
            SELECT SUM(data_length + index_length) DIV 400 FROM information_schema.tables
            WHERE table_schema IN (\(request.plan.databases.map(Quote.sqlString).joined(separator: ", ")))
            """
        let reported = Int(try await sql.value(query, on: request.source)) ?? 0
        return min(max(0, reported), 1 << 40)
    }

    /// Throws if the source has system-versioned tables, because the dumps of a move have only their current rows.
    func refuseVersionedTables() async throws {
        for name in request.plan.databases {
            let query = DatabaseTable.query(of: name) + " AND table_type = 'SYSTEM VERSIONED'"
            guard let table = try await sql.rows(query, on: request.source).first?.first else { continue }
            let copying = request.isBack ? "trivet db dump \(name)" : "trivet db load \(name) --from …"
            throw Failure(
                .refused,
                "\(name) cannot move, because its system-versioned table \(table.visible) would lose its history",
                next: "stop the application, copy the database with `\(copying)`, and remove it from the stack's "
                    + "\(MovePlan.file). To give up the history instead, run `ALTER TABLE … DROP SYSTEM VERSIONING`."
            )
        }
    }

    /// Copies the databases while the application runs, and keeps the copies current if the source is MariaDB.
    func copy() async throws {
        for replica in replicas {
            let name = replica.database
            guard try await isReplicated(name) else {
                let isFromMySQL = try await !canReplicate()
                try await context.step("\(name): loaded") {
                    try await DumpTransfer(sql: sql, database: name).loadOnce(isFromMySQL: isFromMySQL)
                }
                let reason = isFromMySQL ? "MySQL cannot be replicated" : "Only one database can be replicated"
                context.say("\(reason), so the outage includes loading \(name) once more.")
                continue
            }
            try await context.step("\(name): loaded") { try await replica.start() }
            try await context.step("\(name): caught up") {
                try await replica.catchUp(stallSeconds: Self.warmStallSeconds)
            }
        }
    }

    /// Reports how long the checksums will take during the outage.
    func timeFinalSync() async throws {
        for name in request.plan.databases {
            try await context.step("\(name): final sync and comparison") {
                let tables = try await sql.tables(of: name, on: request.source)
                _ = try await TableComparison(sql: sql, database: name).checksums(of: tables)
            }
        }
    }

    /// Catches up just before the application stops, with a new dump if the tables have changed since the copy.
    func prepareOutage() async throws {
        for replica in replicas where try await isReplicated(replica.database) {
            try await replica.start()
            try await replica.catchUp(stallSeconds: Self.warmStallSeconds)
        }
    }

    /// Completes the copies, compares them with the source and ends the replication. Nothing may write meanwhile.
    ///
    /// - Returns: the source's checksums, by database name.
    @discardableResult
    func finalSync() async throws -> [String: TableChecksums] {
        var checksums: [String: TableChecksums] = [:]
        for replica in replicas {
            let name = replica.database
            let tables = try await sql.tables(of: name, on: request.source)
            if let status = try await replica.status() {
                try await replica.catchUp(stallSeconds: Self.outageStallSeconds)
                if let filter = ReplicationFilter(database: name, status: status) {
                    try await DumpTransfer(sql: sql, database: name).loadObjects(omittedBy: filter, from: tables)
                }
            } else if try await isReplicated(name) {
                throw Failure(.failed, "\(name) is no longer replicating", next: MoveContext.again)
            } else {
                var reloading = sql
                // Other programs can write to the old server, so its tables are always kept.
                reloading.disposableDatabases = request.isBack ? [] : [name]
                try await DumpTransfer(sql: reloading, database: name).loadOnce(isFromMySQL: !canReplicate())
            }
            let comparison = try await TableComparison(sql: sql, database: name).compare(tables)
            // After a difference, this makes the next attempt start from a new dump.
            try await replica.stop()
            if let difference = comparison.difference { throw difference }
            checksums[name] = comparison.source
        }
        return checksums
    }

    func dropReplicationUsers() async throws {
        for replica in replicas where try await canReplicate() { try await replica.dropUser() }
    }

    /// Starts the replication for `trivet db follow`.
    func follow() async throws {
        for name in request.plan.databases where try await !canReplicate() {
            throw Failure(
                .refused,
                "\(request.server) runs MySQL, which the estate cannot replicate",
                next: "stop the application, and run `trivet db load \(name) --from …`"
            )
        }
        try await refuseVersionedTables()
        try await copy()
    }

    /// Ends the replication of `trivet db follow`, even if the last rows cannot be copied.
    func stopFollowing() async throws {
        guard let replica = replicas.first else { return }
        let name = replica.database
        guard let status = try await replica.status() else {
            throw Failure(.invalid, "\(name) is not replicating in this direction", next: "add --back, or leave it out")
        }
        do {
            if status["Slave_IO_Running"] != "Yes" { _ = try await replica.relay.open() }
            try await context.step("final rows copied and verified") { _ = try await finalSync() }
        } catch {
            try await replica.stop()
            try? await replica.dropUser()
            context.say("\(name) is no longer replicating. Its copy may lack rows, tables and sequence values.")
            throw error
        }
        context.say("\(name) is no longer replicating")
        try await replica.dropUser()
        guard request.isBack else { return }
        try await context.check(context.oldFunction(["resume_events", name]), "enabling the events of \(name) failed")
    }

    func refuseWhileReplicating() async throws {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: sql.settingsDirectory)) ?? []
        guard let file = files.first(where: { $0.hasBytePrefix(DatabaseReplica.optionFilePrefix) }) else { return }
        let name = file.trimmingBytePrefix(DatabaseReplica.optionFilePrefix).bytes(before: ".")
        throw Failure(
            .refused,
            "a database is still replicating: \(name)",
            next: "finish its move, or run `trivet db follow USER@OLD:\(name) --stop`"
        )
    }

    func closeRelays() async throws {
        for side in MoveSide.allCases { try await ReplicationRelay(sql: sql, replica: side).close() }
    }

    /// A source accepts only one connection from each replica server, so only the first database is replicated.
    private func isReplicated(_ database: String) async throws -> Bool {
        try await canReplicate() && database == request.plan.databases.first
    }

    /// Returns false if the old server runs MySQL. Throws on the way back to it, because MySQL can neither
    /// replicate from MariaDB nor load all of its dumps.
    func canReplicate() async throws -> Bool {
        if try await sql.value("SELECT VERSION()", on: .oldServer).containsBytes("MariaDB") { return true }
        guard request.isBack else { return false }
        throw Failure(
            .refused,
            "\(request.server) runs MySQL, and Trivet cannot copy a database back to it",
            next: "pause the application, and load the output of `trivet db dump` there. Then remove the database from "
                + "the stack's \(MovePlan.file), and run the same command again."
        )
    }
}
