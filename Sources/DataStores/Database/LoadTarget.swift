import Escaping
import FoundationEssentials

/// A table, view, trigger, routine or event.
struct DatabaseObject: Sendable, Hashable, Codable {
    /// The word that SQL uses for it, in lower case. A sequence counts as a table.
    var kind: String
    var name: String
    /// Changes when a table or a view is altered or created again.
    var version: String

    var title: String { "\(kind) \(name)" }
}

/// The database that a load changes, on the real server or on a temporary one.
struct LoadTarget: Sendable {
    /// What SQL could take from the database, even with no more rights than its user has.
    struct State: Sendable {
        var objects: [DatabaseObject]
        /// The statement that creates the database.
        var creation: String
        /// The statement that creates its user.
        var login: String
    }

    /// The router may have sent the SQL to another member, and only a `SELECT` waits for that member's changes.
    static let synced = "SET wsrep_sync_wait = 1; SELECT 1 INTO @synced;"

    let database: String
    /// The name of the database's user.
    let owner: String
    let server: MariaDBServer

    var account: String { "\(Quote.sqlString(owner))@'%'" }
    private var name: String { Quote.sqlString(database) }

    func state() async throws -> State {
        let creation = try await text("SHOW CREATE DATABASE \(Quote.sqlName(database))").bytes(after: "\t") ?? ""
        return try await State(objects: objects(), creation: creation, login: login())
    }

    func login() async throws -> String { try await text("SHOW CREATE USER \(account)") }

    /// The privilege to drop a table also allows dropping its database.
    func exists() async throws -> Bool {
        try await text("SELECT COUNT(*) FROM information_schema.schemata WHERE BINARY schema_name = \(name)") == "1"
    }

    func size() async throws -> Int {
        let sum = "COALESCE(SUM(data_length + index_length), 0)"
        return try await server.number("SELECT \(sum) FROM information_schema.tables WHERE table_schema = \(name)")
    }

    /// Returns the earlier objects that are gone, and those that have another version now.
    func changes(since before: State) async throws -> (missing: [DatabaseObject], altered: [DatabaseObject]) {
        let present = Set(try await objects())
        let titles = Set(present.map(\.title))
        let changed = before.objects.filter { !present.contains($0) }
        return (changed.filter { !titles.contains($0.title) }, changed.filter { titles.contains($0.title) })
    }

    private func objects() async throws -> [DatabaseObject] {
        try await objects(
            """
            \(select("'table'", "table_name", version: "IFNULL(CONCAT(create_time), '')"))
                FROM information_schema.tables WHERE table_schema = \(name) AND table_type <> 'VIEW';
            \(select("'view'", "table_name", version: "MD5(view_definition)"))
                FROM information_schema.views WHERE table_schema = \(name);
            \(select("'trigger'", "trigger_name")) FROM information_schema.triggers WHERE trigger_schema = \(name);
            \(select("LOWER(routine_type)", "routine_name")) FROM information_schema.routines WHERE routine_schema = \(name);
            \(select("'event'", "event_name")) FROM information_schema.events WHERE event_schema = \(name)
            """
        )
    }

    /// Lists the definers of the database's objects that are no accounts of this server.
    func missingDefiners() async throws -> [String] {
        let sources: [String] = ["routine", "view", "trigger", "event"].map { kind in
            let schema = kind == "view" ? "table" : kind
            return "SELECT BINARY definer AS account FROM information_schema.\(kind)s WHERE \(schema)_schema = \(name)"
        }
        let query = """
            \(select("'account'", "CONVERT(account USING utf8mb4)")) FROM (\(sources.joined(separator: " UNION "))) AS used
            WHERE account NOT IN (SELECT BINARY CONCAT(user, '@', host) FROM mysql.global_priv)
            """
        return try await objects(query).map(\.name)
    }

    /// Lists what must be created again to change the objects of definers. Replacing a trigger moves it behind the
    /// others, and replacing a package drops its body.
    func objects(dependingOn definers: [String]) async throws -> [DatabaseObject] {
        let isOwned = "definer IN (\(definers.map { Quote.sqlString($0) }.joined(separator: ", ")))"
        return try await objects(
            """
            \(select("LOWER(routine_type)", "routine_name")) FROM information_schema.routines WHERE routine_schema = \(name)
                AND (\(isOwned) OR routine_type = 'PACKAGE BODY' AND routine_name IN (
                    SELECT routine_name FROM information_schema.routines
                    WHERE routine_schema = \(name) AND routine_type = 'PACKAGE' AND \(isOwned)))
                ORDER BY routine_type;
            \(select("'view'", "table_name")) FROM information_schema.views WHERE table_schema = \(name) AND \(isOwned);
            \(select("'trigger'", "trigger_name")) FROM (
                SELECT trigger_name, action_order, MAX(\(isOwned)) OVER (
                    PARTITION BY event_object_table, event_manipulation, action_timing ORDER BY action_order) AS is_moved
                FROM information_schema.triggers WHERE trigger_schema = \(name)
            ) AS ordered WHERE is_moved ORDER BY action_order;
            \(select("'event'", "event_name")) FROM information_schema.events WHERE event_schema = \(name) AND \(isOwned)
            """
        )
    }

    /// Runs `body`, and returns the names of the tables that it has dropped, even if it has created them again.
    ///
    /// MariaDB deletes a table's statistics when the table is dropped, but not when it is altered. Each table therefore
    /// gets an empty row of them, so use this only on a temporary server.
    func tablesDropped(by body: () async throws -> Void) async throws -> [String] {
        try await server.query(
            """
            REPLACE INTO mysql.table_stats (db_name, table_name) SELECT table_schema, table_name
            FROM information_schema.tables WHERE table_schema = \(name) AND table_type <> 'VIEW'
            """
        )
        let marked = "\(select("'table'", "table_name")) FROM mysql.table_stats WHERE db_name = \(name)"
        let before = try await objects(marked)
        try await body()
        let after = try await objects(marked)
        return Set(before).subtracting(after).map(\.name)
    }

    /// Gives the user the login that it had, because it needs no privilege to change its own password. Returns whether
    /// it has that login now.
    func restore(login previous: String, notes: LoadNotes) async -> Bool {
        guard (try? await login()) != previous else { return true }
        let clearing = previous.containsBytes(" IDENTIFIED ") ? "" : "ALTER USER \(account) IDENTIFIED BY ''; "
        // The error is not shown, because it would have the password's hash.
        _ = try? await server.query("\(clearing)ALTER \(previous.trimmingBytePrefix("CREATE "))")
        guard (try? await login()) == previous else {
            notes.add("the login of the user \(owner) may have changed, and could not be set back; run trivet apply")
            return false
        }
        notes.warn("the SQL changed the login of the user \(owner), so Trivet has set it back")
        return true
    }

    /// Runs queries that print a JSON array of strings for each row.
    func rows(_ queries: String) async throws -> [[String]] {
        let lines: [String] = try await server.query(Self.synced + queries)
        return try lines.map { try JSONDecoder().decode([String].self, from: Data($0.utf8)) }
    }

    private func select(_ kind: String, _ column: String, version: String = "''") -> String {
        "SELECT JSON_OBJECT('kind', \(kind), 'name', \(column), 'version', \(version))"
    }

    private func objects(_ queries: String) async throws -> [DatabaseObject] {
        try await server.query(Self.synced + queries).map {
            try JSONDecoder().decode(DatabaseObject.self, from: Data($0.utf8))
        }
    }

    private func text(_ query: String) async throws -> String {
        try await server.query(Self.synced + query).joined(separator: "\n")
    }
}
