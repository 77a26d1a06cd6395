import Engines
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

    private var context: MoveContext { sql.context }
    private var target: MoveSide { context.request.target }
    private var wholeDatabase: [String] { ["--routines", "--events", "--add-drop-database", "--databases", database] }

    /// Replaces the target's database, and returns the dump's position in the source's binary log.
    func loadForReplication() async throws -> BinaryLogPosition {
        var comment = ""
        try await ReplacedDatabase(sql: sql, database: database).replace {
            comment = try await load(["--master-data=2"] + wholeDatabase)
            _ = try position(in: comment)
        }
        return try position(in: comment)
    }

    private func position(in comment: String) throws -> BinaryLogPosition {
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
            try await load(options + wholeDatabase, edits: isFromMySQL ? [.fromMySQL] : [])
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

    /// Returns the dump's comment about its position in the binary log.
    @discardableResult
    private func load(_ options: [String], edits: [DumpEditor.Edit] = [], clientOptions: [String] = []) async throws
        -> String
    {
        let account = try await definer()
        var all: [DumpEditor.Edit] = edits + [.disabledEvents, .definer(account)]
        // Such objects may have appeared since `trivet db check`.
        if target == .estate { all.append(.forGalera) }
        return try await context.load(
            sql.dump(Self.commonOptions + options, on: target.other),
            editing: all,
            by: sql.contentClient(of: database, on: target, options: clientOptions),
            "the dump of \(database) did not load in \(context.title(of: target))",
            next: "fix the error above, then run the same command again. In the estate, `trivet apply` must have "
                + "created the database, and a dump may touch no other."
        )
    }

    /// Returns the account that owns the views and stored programs on the target.
    func definer() async throws -> String {
        guard target == .oldServer else { return "`\(try sql.owner(of: database))`@`%`" }
        let name = Quote.sqlString(database)
        let query = """
            SELECT CONCAT('`', user, '`@`', host, '`') FROM mysql.db WHERE \(name) LIKE db AND create_priv = 'Y'
            ORDER BY user <> \(name) LIMIT 1
            """
        // The name comes from the old server, and becomes part of the dump.
        let account = try await sql.value(query, on: target)
        let bytes = account.utf8.filter { $0.isAlphanumeric || "`@%._-".utf8.contains($0) }
        return bytes.isEmpty ? "CURRENT_USER" : String(decoding: bytes, as: UTF8.self)
    }
}
