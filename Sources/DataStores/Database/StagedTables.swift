import Escaping
import Planning
import Systems

/// The tables of a dump, which are loaded into a database of their own and then renamed into the real one.
struct StagedTables: Sendable {
    private let live: LoadTarget
    /// The database of the new tables. Its name never changes, so that a load removes what a killed one has left.
    let database: String
    /// The database of the replaced tables, until all new ones are in place.
    private let aside: String

    private var server: MariaDBServer { live.server }
    /// Keeps backups from saving a database.
    private static let mark = "COMMENT \(Quote.sqlString(DatabaseNames.unfinished))"

    init(for live: LoadTarget, aside: String) {
        self.live = live
        self.aside = aside
        database = "trivet_load_\(Digest.sha256(live.database).prefix(12))"
    }

    /// Whether renaming has the same result as the dump's `DROP TABLE`. A table with a trigger cannot be renamed, and
    /// the foreign key of a table that stays would follow the replaced one.
    func canReplace(_ tables: [String]) async throws -> Bool {
        let name = Quote.sqlString(live.database)
        let ties: [[String]] = try await live.rows(
            """
            SELECT JSON_ARRAY(event_object_table, '') FROM information_schema.triggers WHERE trigger_schema = \(name);
            SELECT JSON_ARRAY(table_name, '') FROM information_schema.views WHERE table_schema = \(name);
            SELECT JSON_ARRAY(referenced_table_name, IF(BINARY constraint_schema = \(name), table_name, ''))
                FROM information_schema.referential_constraints WHERE BINARY unique_constraint_schema = \(name)
            """
        )
        let names = Set(tables)
        return !ties.contains { (tie: [String]) -> Bool in
            names.contains(tie.first ?? "") && !names.contains(tie.last ?? "")
        }
    }

    /// Creates the database, and runs `body` with a client that can reach no other.
    ///
    /// - Parameter creation: the statement that creates the real database.
    func fill(like creation: String, _ body: (MariaDBClient) async throws -> Void) async throws {
        let name = Quote.sqlName(database)
        let options: String = creation.bytes(after: Quote.sqlName(live.database)) ?? ""
        let account = LoadingAccount(for: "stage", of: database, rights: [], on: server)
        try await withCleanup {
            try await server.query("CREATE DATABASE \(name)\(options);\nALTER DATABASE \(name) \(Self.mark)")
            try await account.create()
            try await body(account.client)
        } cleanup: {
            try? await account.drop()
        }
    }

    /// Puts the new tables in place, or else puts the old ones back.
    func publish(_ names: [String]) async throws {
        let present: Set<String> = try await MariaDBLoad.Fault.reporting(.unprepared) { try await beginSwap(of: names) }
        let size: Int = names.count * 2 <= TableRename.mostAtOnce ? TableRename.mostAtOnce : TableRename.batchSize / 2
        var done: [[TableRename]] = []
        do {
            for batch in TableRename.batches(of: names, size: size) {
                let leaving: [TableRename] = batch.filter { present.contains($0) }.map {
                    TableRename(table: $0, origin: live.database, destination: aside)
                }
                let arriving: [TableRename] = batch.map {
                    TableRename(table: $0, origin: database, destination: live.database)
                }
                try await server.query(TableRename.statement(leaving + arriving))
                done.append(leaving + arriving)
            }
        } catch {
            let isUndone: Bool = (try? await undo(done, of: names)) ?? false
            if !isUndone { _ = try? await server.query("ALTER DATABASE \(Quote.sqlName(aside)) COMMENT ''") }
            throw MariaDBLoad.Fault(isUndone ? .notSwapped : .halfSwapped, after: error)
        }
    }

    func dropNew() async throws { try await drop(database) }

    func dropReplaced() async throws { try await drop(aside) }

    /// Returns the tables that the real database has now.
    private func beginSwap(of names: [String]) async throws -> Set<String> {
        guard try await canReplace(names), try await tables(of: database).count == names.count else {
            throw JobFailure("the loaded tables have changed, or a trigger, view or foreign key is now in their way")
        }
        try await server.query("CREATE DATABASE \(Quote.sqlName(aside)) \(Self.mark)")
        return Set(try await tables(of: live.database))
    }

    /// Returns whether the real database certainly has its old tables again.
    private func undo(_ batches: [[TableRename]], of names: [String]) async throws -> Bool {
        for batch in batches.reversed() {
            let renames: [TableRename] = batch.reversed().map { $0.reversed }
            try await server.query(TableRename.statement(renames))
        }
        guard try await tables(of: aside).isEmpty, try await tables(of: database).count == names.count else {
            return false
        }
        try? await dropReplaced()
        return true
    }

    private func tables(of database: String) async throws -> [String] {
        try await live.rows(TableRename.listing(of: database)).compactMap(\.first)
    }

    private func drop(_ database: String) async throws {
        let name = Quote.sqlName(database)
        let exists = "SELECT JSON_ARRAY(schema_name) FROM information_schema.schemata WHERE schema_name = "
        guard try await !live.rows(exists + Quote.sqlString(database)).isEmpty else { return }
        var statements = "SET foreign_key_checks = 0;\n"
        for batch in TableRename.batches(of: try await tables(of: database), size: TableRename.batchSize / 2) {
            let tables: [String] = batch.map { "\(name).\(Quote.sqlName($0))" }
            statements += "DROP TABLE IF EXISTS \(tables.joined(separator: ", "));\n"
        }
        try await server.query("\(statements)DROP DATABASE IF EXISTS \(name)")
    }
}
