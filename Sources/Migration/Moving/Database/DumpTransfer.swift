import Escaping
import Planning

/// Pipes a dump of one database from the source of a move into its target.
struct DumpTransfer: Sendable {
    let sql: MoveSQL
    let database: String

    private static let commonOptions = [
        "--single-transaction", "--skip-add-locks", "--skip-disable-keys", "--hex-blob",
        "--default-character-set=utf8mb4",
    ]
    /// The `sed` commands for every dump. Older clients reject the sandbox line, and events must not write to a copy.
    private static let commonEdits = [
        "1{/sandbox/d}",
        #"/^\/\*!50106 CREATE/s/ PRESERVE ENABLE / PRESERVE DISABLE ON SLAVE /"#,
    ]
    /// The `sed` commands for objects that Galera cannot replicate, which may have appeared since `trivet db check`.
    private static let galeraEdits = [
        #"/^CREATE SEQUENCE /{s/ cache [0-9]+ / nocache /;s/ENGINE=\w+/ENGINE=InnoDB/}"#,
        #"/^\) ENGINE=(MyISAM|Aria|MEMORY)/{s/=\w+/=InnoDB/;s/ (ROW_FORMAT|PAGE_CHECKSUM|TRANSACTIONAL)=\w+//g}"#,
    ]
    /// The `sed` commands for MySQL. `trivet db check --fix` replaces its default collation only in tables, and MariaDB
    /// ignores the comments that are meant for MySQL 8.
    private static let mySQLEdits = [
        #"/^(CREATE DATABASE|ALTER DATABASE|\/\*!5)/s/_0900_ai_ci/_unicode_ci/"#,
        #"/^  `/s/\/\*!80023 INVISIBLE \*\//INVISIBLE/"#,
    ]

    private var context: MoveContext { sql.context }
    private var target: MoveSide { context.request.target }
    private var wholeDatabase: [String] { ["--routines", "--events", "--add-drop-database", "--databases", database] }

    /// Replaces the target's database, and returns the dump's position in the source's binary log.
    func loadForReplication() async throws -> BinaryLogPosition {
        let file = "\(context.home)/position"
        let saving = "/^-- CHANGE MASTER TO MASTER_LOG_FILE/w \(file)"
        try await ReplacedDatabase(sql: sql, database: database).replace {
            try await load(["--master-data=2"] + wholeDatabase, edits: [saving])
            _ = try await position(in: file)
        }
        return try await position(in: file)
    }

    private func position(in file: String) async throws -> BinaryLogPosition {
        let comment = try await context.run(Command("head", ["-c", "1000", file])).lines.first ?? ""
        guard let position = BinaryLogPosition(comment: comment) else {
            throw Failure(
                .refused,
                "the dump of \(database) has no valid position in the binary log",
                next: "stop the application, and use `trivet db load \(database)`"
            )
        }
        return position
    }

    /// Replaces the target's database with one that is not replicated.
    func loadOnce(isFromMySQL: Bool) async throws {
        let options = isFromMySQL ? ["--set-gtid-purged=OFF", "--no-tablespaces"] : []
        try await ReplacedDatabase(sql: sql, database: database).replace {
            try await load(options + wholeDatabase, edits: isFromMySQL ? Self.mySQLEdits : [])
        }
    }

    /// Copies the objects that a filter has kept from the replica, and removes those that the source lacks.
    func loadObjects(omittedBy filter: ReplicationFilter, from source: [DatabaseTable]) async throws {
        let kinds = Dictionary(source.map { ($0.name, $0.kind) }) { first, _ in first }
        let obsolete = try await sql.tables(of: database, on: target).filter { kinds[$0.name] != $0.kind }
        // Somebody may have created such a table on the target, or dropped it on the source by mistake.
        let tables = obsolete.filter { $0.kind == .table }
        if !tables.isEmpty { try await ReplacedDatabase(sql: sql, database: database).keep(tables) }
        if !obsolete.isEmpty {
            let client = try sql.contentClient(of: database, on: target, options: [database])
            let statements = "SET foreign_key_checks = 0;" + obsolete.map(\.dropStatement).joined()
            try await sql.rows(statements, by: client, at: context.title(of: target))
        }
        let names = filter.omitted(from: source).map(\.name)
        if !names.isEmpty { try await load(["--", database] + names, clientOptions: [database]) }
    }

    private func load(_ options: [String], edits: [String] = [], clientOptions: [String] = []) async throws {
        var script = Self.commonEdits + edits
        script.append(try await definerEdit())
        if target == .estate { script += Self.galeraEdits }
        let client = try sql.contentClient(of: database, on: target, options: clientOptions)
        let pipeline = MoveContext.pipeline([
            sql.dump(Self.commonOptions + options, on: target.other),
            Command("env", ["LC_ALL=C", "sed", "-E", script.joined(separator: "\n")]),
            Command("sh", ["-c", "exec \(client) > /dev/null"]),
        ])
        try await context.check(
            pipeline,
            "the dump of \(database) did not load in \(context.title(of: target))",
            next: "fix the error above, then run the same command again. In the estate, `trivet apply` must have "
                + "created the database, and a dump may touch no other."
        )
    }

    /// Returns the `sed` command that gives views and stored programs to the account that owns them on the target.
    func definerEdit() async throws -> String {
        let account = try await definer()
        return #"/^(\/\*!5|CREATE DEFINER)/s/DEFINER=`[^`]*`@`[^`]*`/DEFINER=\#(account)/"#
    }

    /// Returns the account that owns the views and stored programs on the target.
    private func definer() async throws -> String {
        guard target == .oldServer else { return "`\(try sql.owner(of: database))`@`%`" }
        let name = Quote.sqlString(database)
        let query = """
            SELECT CONCAT('`', user, '`@`', host, '`') FROM mysql.db WHERE \(name) LIKE db AND create_priv = 'Y'
            ORDER BY user <> \(name) LIMIT 1
            """
        // The name becomes part of a `sed` command on this host.
        let account = try await sql.value(query, on: target)
        let bytes = account.utf8.filter { $0.isAlphanumeric || "`@%._-".utf8.contains($0) }
        return bytes.isEmpty ? "CURRENT_USER" : String(decoding: bytes, as: UTF8.self)
    }
}
