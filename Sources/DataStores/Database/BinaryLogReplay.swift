import Engines
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Replays this member's binary logs on a temporary server that holds a backup, up to a point in time. The server reads
/// them as a replica, so that its replication filter selects the database's changes however they were written.
struct BinaryLogReplay {
    /// These errors come from users, events and routines of other databases, and from views and triggers that did not
    /// load.
    private static let harmlessErrors = [1049, 1133, 1141, 1269, 1304, 1305, 1360, 1396, 1410, 1537, 1539, 4092]

    private let database: String
    private let until: Int
    private let context: JobContext
    /// The GTID domain whose sequence numbers are the same on all members.
    private let domain: Int
    private let logs: [BinaryLogFile]

    /// Finds the logs between the backup and the point in time. Returns nil if the restore has no such point.
    init?(_ restore: BackupRestore, from live: MariaDBServer, in context: JobContext) async throws {
        guard let moment = restore.until else { return nil }
        database = restore.item.name
        until = Int(moment.timeIntervalSince1970)
        self.context = context
        domain = try await live.number("SELECT IF(@@wsrep_on, @@wsrep_gtid_domain_id, @@gtid_domain_id)")
        // Rotate the logs, because the last one is still being written.
        try await live.query("FLUSH LOCAL BINARY LOGS")
        let closed = try BinaryLogFile.closed(in: context.places.databaseFiles)
        logs = BinaryLogFile.covering(Int(restore.snapshot.time.timeIntervalSince1970), to: until, among: closed)
        if logs.isEmpty { throw JobFailure(BackupCommands.Status.noChanges) }
    }

    var size: Int { logs.map(\.size).reduce(0, +) }

    var serverOptions: [String] {
        [
            "--relay-log=\(DatabaseNames.changes)", "--server-id=2", "--skip-slave-start",
            "--slave-skip-errors=\(Self.harmlessErrors.map(String.init).joined(separator: ","))",
        ] + Self.patterns(for: database).map { "--replicate-wild-do-table=\($0)" }
    }

    /// Returns the patterns of the tables to replay. A load writes its rows in another database (see ``StagedTables``).
    static func patterns(for database: String, withLoads: Bool = true) -> [String] {
        let own: [String] = [database, StagedTables.aside(of: database)].map { "\(Escape.sqlPattern($0)).%" }
        return withLoads ? own + ["\(Escape.sqlPattern(StagedTables.prefix(of: database)))%.%"] : own
    }

    /// Gives the server the logs as its relay logs. It must not be running yet.
    func copyLogs(to temporary: TemporaryMariaDB) async throws {
        let sources = logs.map { "\(context.places.databaseFiles)/\($0.name)" }
        try await context.run(temporary.asOwner(["cp", "--"] + sources + ["\(temporary.files)/"]))
        let writeIndex = temporary.asOwner(["dd", "status=none", "of=\(temporary.files)/\(BinaryLogFile.index)"])
        try await context.log.follow(writeIndex) { try await $0.write(logs.map { "./\($0.name)\n" }.joined()) }
    }

    func run(on server: MariaDBServer, of temporary: TemporaryMariaDB, skippedViews: [String]) async throws {
        for view in skippedViews { try await createPlaceholder(for: view, on: server) }
        guard let span = try await span(after: position(of: server), in: temporary) else { return }
        let start = """
            START SLAVE SQL_THREAD UNTIL
                RELAY_LOG_FILE = \(Quote.sqlString(span.end.log)), RELAY_LOG_POS = \(span.end.position)
            """
        try await server.query(
            """
            CREATE DATABASE \(Quote.sqlName(StagedTables.aside(of: database)));
            CHANGE MASTER TO MASTER_HOST = 'nobody',
                RELAY_LOG_FILE = \(Quote.sqlString(span.first.log)), RELAY_LOG_POS = \(span.first.position);
            \(start)
            """
        )
        guard let error = try await awaitEnd(on: server) else { return }
        guard try await isLoadBeforeBackup(error, on: server) else { throw JobFailure(error) }
        // The load matters only from its swap on, which then fails for lack of its tables.
        let patterns: String = Self.patterns(for: database, withLoads: false).joined(separator: ",")
        try await server.query("SET GLOBAL replicate_wild_do_table = \(Quote.sqlString(patterns));\n\(start)")
        guard let later = try await awaitEnd(on: server) else { return }
        guard later.containsBytes(StagedTables.prefix(of: database)) else { throw JobFailure(later) }
        throw JobFailure("this backup was made during `trivet db load`; choose a time after the next backup")
    }

    /// Whether the replay has stopped at a load that began before the backup. None of its tables may exist, because its
    /// swap would otherwise put incomplete ones in place.
    private func isLoadBeforeBackup(_ error: String, on server: MariaDBServer) async throws -> Bool {
        let prefix: String = StagedTables.prefix(of: database)
        guard error.containsBytes(prefix) else { return false }
        let isStaged = "LOCATE(\(Quote.sqlString(prefix)), schema_name) = 1"
        return try await server.number("SELECT COUNT(*) FROM information_schema.schemata WHERE \(isStaged)") == 0
    }

    /// Creates a broken view in place of one that the backup left out, because the logs may alter, rename or drop it.
    private func createPlaceholder(for view: String, on server: MariaDBServer) async throws {
        try await server.query(
            """
            CREATE TABLE mysql.trivet_missing (id INT);
            CREATE VIEW IF NOT EXISTS \(Quote.sqlName(view)) AS SELECT id FROM mysql.trivet_missing;
            DROP TABLE mysql.trivet_missing
            """,
            options: ["--database=\(database)"]
        )
    }

    /// Returns the options that name the backup's last transaction. A GTID has the form `DOMAIN-SERVER-NUMBER`.
    private func position(of server: MariaDBServer) async throws -> [String] {
        let positions = try await server.query("SELECT @@gtid_slave_pos").joined().splitBytes(at: ",")
        func number(in domain: Int) -> Int? {
            positions.map { $0.splitBytes(at: "-") }.first { $0.first == "\(domain)" }?.last.flatMap { Int($0) }
        }
        if let own = number(in: domain) { return ["--after", "\(own)"] }
        // The estate has grown since the backup.
        guard let earlier = number(in: ChangeSpan.standaloneDomain) else {
            throw JobFailure(BackupCommands.Status.noChanges)
        }
        return ["--after", "0", "--standalone", "\(earlier)"]
    }

    /// Returns the part of the logs to replay, or nil if nothing has changed. Another process reads them, so that root
    /// never parses files that the database's user controls.
    private func span(after position: [String], in temporary: TemporaryMariaDB) async throws
        -> (first: ChangeSpan.Place, end: ChangeSpan.Place)?
    {
        let search = ["database-changes", "--domain", "\(domain)", "--until", "\(until)"] + position
        let words = ["env", "--chdir=\(temporary.files)", context.places.program] + search + ["--"] + logs.map(\.name)
        let output = CollectedLines()
        let status = try await Shell.write(
            to: temporary.asOwner(words),
            onOutput: { output.add($0) },
            onError: context.log.say
        ) { _ in }
        try JobFailure.check(status)
        let fields = output.text.splitBytes(at: " ")
        guard !fields.isEmpty else { return nil }
        guard fields.count == 4, let start = Int(fields[1]), let end = Int(fields[3]) else {
            throw JobFailure("the search of the binary logs gave no range: \(output.text.visible)")
        }
        return (ChangeSpan.Place(log: fields[0], position: start), ChangeSpan.Place(log: fields[2], position: end))
    }

    /// Returns the error at which the replay has stopped, or nil if it is complete.
    private func awaitEnd(on server: MariaDBServer) async throws -> String? {
        while true {
            let lines = try await server.query("SHOW SLAVE STATUS", options: ["--vertical", "--column-names"])
            let field = { (name: String) in lines.lazy.compactMap { $0.bytes(after: " \(name): ") }.first }
            guard let isRunning = field("Slave_SQL_Running"), let errorNumber = field("Last_SQL_Errno") else {
                throw JobFailure("the temporary MariaDB does not report the state of the replay")
            }
            if isRunning == "No" { return errorNumber == "0" ? nil : field("Last_SQL_Error") ?? "error \(errorNumber)" }
            try await TaskClock.sleep(for: .milliseconds(200))
        }
    }
}
