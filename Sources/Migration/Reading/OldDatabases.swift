import Escaping
import Estate

/// The databases, accounts and settings that were found in an old server's MariaDB or MySQL.
package struct OldDatabases: Sendable {
    /// One row of the query that inspects the old database server. The meaning of `object` and `detail` depends on the
    /// row's `kind`.
    private struct Row {
        enum Kind: String {
            case server, denied, size, user, engine, key, collation, definer, event, setting
            case writer, role, connection
            case serverDefault = "default"
            case cachedSequence = "cached-sequence"
        }

        var database: String
        var kind: Kind
        var object: String
        var detail: String
    }

    /// An object or setting that would behave differently in Galera.
    package struct Finding: Sendable, Equatable, Codable {
        private enum CodingKeys: String, CodingKey { case database, object, problem, statement }

        package var database: String
        package var object: String
        package var problem: String
        /// The SQL that must run on the old server before a move, if any.
        package var statement: String?
        /// The name under which the operator must accept the finding, or nil if it needs no decision.
        package var decisionName: String?
    }

    struct Login: Hashable {
        var database: String
        var account: String
        var password: String
        /// False if the account may use the database, but the application's settings do not name it.
        var isNamed = true

        var user: String { String(account.prefix { $0 != "@" }) }
    }

    /// Reported sizes are capped so that sums of them cannot overflow.
    private static let maximumBytes = 1 << 50

    private let rows: [Row]

    init(_ lines: [String]) {
        rows = lines.compactMap { line in
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard fields.count == 4, let kind = Row.Kind(rawValue: fields[1]) else { return nil }
            return Row(database: fields[0], kind: kind, object: fields[2], detail: fields[3])
        }
    }

    /// The database server's version, or nil if root cannot connect to one.
    package var version: String? { rows.first { $0.kind == .server }?.object }

    /// Whether the binary log and server ID allow replication to start without a restart.
    package var logsChanges: Bool { rows.contains { $0.kind == .server && $0.detail == "1" } }

    /// The size of each database, in bytes.
    package var sizes: [String: Int] {
        rows.filter { $0.kind == .size }.reduce(into: [:]) { sizes, row in
            sizes[row.database] = min(Self.maximumBytes, max(0, Int(row.detail) ?? 0))
        }
    }

    package var isMySQL: Bool { version?.containsBytes("MariaDB") == false }

    /// Explains why the databases are unknown, if a database server runs but refuses root.
    package var accessProblem: String? {
        guard rows.contains(where: { $0.kind == .denied }) else { return nil }
        return "the old database server refuses root, so no database was found. Add its root password to "
            + "/root/.my.cnf on that server, and adopt it again"
    }

    /// The estate file's keys that give a database user the old server's character set, time zone and SQL mode.
    var userSettings: [String: String] {
        var settings: [String: String] = [:]
        if let characterSet, DatabaseCharacterSet(rawValue: characterSet) != nil {
            settings["character_set"] = characterSet
        }
        if let timeZone, Self.isPortable(timeZone: timeZone) { settings["timezone"] = timeZone }
        if let sqlMode, sqlMode.unsupportedFlags.isEmpty { settings["sql_mode"] = sqlMode.text }
        return settings
    }

    private func serverDefault(_ name: String) -> String? {
        rows.first { $0.kind == .serverDefault && $0.object == name && !$0.detail.isEmpty }?.detail
    }

    /// The server's character set, or nil if the estate has the same.
    private var characterSet: String? {
        guard let name = serverDefault("character_set"), name != "utf8mb4" else { return nil }
        return name == "utf8" ? "utf8mb3" : name
    }

    /// The server's time zone, or nil if it is UTC.
    private var timeZone: String? {
        let configured = serverDefault("time_zone")
        guard let zone = configured == "SYSTEM" ? serverDefault("system_zone") : configured else { return nil }
        return ["UTC", "GMT", "+00:00"].contains(Paths.name(of: zone)) ? nil : zone
    }

    /// The server's SQL mode, or nil if the estate's own does as well.
    private var sqlMode: SQLMode? {
        guard let row = rows.first(where: { $0.kind == .serverDefault && $0.object == "sql_mode" }) else { return nil }
        var mode = SQLMode(row.detail)
        guard isMySQL else { return mode == .standard ? nil : mode }
        // With this mode, MariaDB refuses queries that MySQL accepts.
        mode.flags.remove("ONLY_FULL_GROUP_BY")
        return mode.isStrict ? nil : mode
    }

    /// Excludes old names such as `US/Eastern` and `CET`, which Debian 13 lacks.
    private static func isPortable(timeZone zone: String) -> Bool {
        let regions = ["Africa", "America", "Asia", "Atlantic", "Australia", "Europe", "Indian", "Pacific"]
        return TimeZoneReader.isOffset(zone) || TimeZoneReader.isName(zone) && regions.contains(zone.bytes(before: "/"))
    }

    /// Finds the database logins in an application's settings.
    ///
    /// The server stores only password hashes, so this hashes each word of the settings and looks for a match.
    func logins(in texts: [String]) -> [Login] {
        let candidates = PasswordCandidates(in: texts)
        let sizes = sizes
        let found = rows.compactMap { (row: Row) -> Login? in
            let user = row.object.bytes(before: "@")
            guard row.kind == .user, sizes[row.database] != nil, candidates.words.isSuperset(of: [user, row.database]),
                let password = candidates.password(of: user, hash: row.detail)
            else { return nil }
            return Login(database: row.database, account: row.object, password: password)
        }
        return found.unique
    }

    func databases(of account: String) -> Set<String> {
        Set(rows.filter { $0.kind == .user && $0.object == account }.map(\.database))
    }

    /// Returns the accounts that may change a database, directly or through a role. An account with rights to all
    /// databases counts only while it is connected to this one, because every server has administrators.
    func writers(of database: String) -> [String] {
        let grants = rows.filter { $0.kind == .writer }
        let administrators = grants.filter { $0.database.isEmpty && !connections(of: $0.object, to: database).isEmpty }
        let grantees = (grants.filter { $0.database == database } + administrators).map(\.object)
        let members = rows.filter { $0.kind == .role && grantees.contains($0.object + "@") }.map(\.detail)
        // A role has no host.
        return (grantees + members).filter { $0.bytes(after: "@")?.isEmpty == false }.unique.sorted()
    }

    /// Returns the hosts from which an account's user is connected to a database.
    func connections(of account: String, to database: String) -> [String] {
        let user = account.bytes(before: "@")
        return rows.filter { $0.kind == .connection && $0.database == database && $0.object == user }.map(\.detail)
    }

    package func findings(of databases: [String]) -> [Finding] {
        guard !databases.isEmpty else { return [] }
        // Keep the rows about the given databases, and those without a database name, which apply to the whole server.
        let relevant = rows.filter { row in row.database.isEmpty || databases.contains(row.database) }
        let defaults = [
            defaultFinding("character_set", characterSet), defaultFinding("timezone", timeZone), sqlModeFinding,
        ]
        return (relevant.map(finding(for:)) + defaults).compactMap { $0 }
    }

    private var sqlModeFinding: Finding? {
        guard let sqlMode else { return nil }
        let unsupported = sqlMode.unsupportedFlags
        guard !unsupported.isEmpty else { return defaultFinding("sql_mode", "\"\(sqlMode.text)\"") }
        let problem =
            "the old server uses \(unsupported.joined(separator: ", ")), with which the estate cannot start a session, "
            + "so queries can fail. Make the application run `SET sql_mode = \(Quote.sqlString(sqlMode.text))` "
            + "after it connects"
        return Finding(database: "", object: "sql_mode", problem: problem, decisionName: "database-sql-mode")
    }

    private func defaultFinding(_ key: String, _ value: String?) -> Finding? {
        guard let value else { return nil }
        var finding = Finding(database: "", object: key, problem: "the old server uses \(value)")
        if userSettings[key] == nil {
            finding.problem += ", which the estate does not offer. Set the closest `\(key)` on the database"
            finding.decisionName = "database-\(Paths.slug(key))"
        } else {
            finding.problem += ", so the database needs `\(key): \(value)` in the estate file. `trivet adopt` adds that"
        }
        return finding
    }

    private func finding(for row: Row) -> Finding? {
        let name = [row.database, row.object].map(Quote.sqlName).joined(separator: ".")
        var finding = Finding(database: row.database, object: row.object, problem: "")
        switch row.kind {
        case .engine:
            finding.problem =
                "the storage engine \(row.detail) has no transactions, so the table cannot be dumped while it is written to"
            finding.statement = "ALTER TABLE \(name) ENGINE=InnoDB;"
        case .key:
            let key =
                row.detail == "NULL"
                ? "trivet_id BIGINT AUTO_INCREMENT PRIMARY KEY INVISIBLE" : "PRIMARY KEY (\(Quote.sqlName(row.detail)))"
            finding.problem = "Galera needs a primary key"
            finding.statement = "ALTER TABLE \(name) ADD \(key);"
        case .cachedSequence:
            finding.problem = "Galera refuses a sequence with a cache"
            finding.statement = "ALTER SEQUENCE \(name) NOCACHE;"
        case .collation:
            finding.problem = "MariaDB before 11.4 lacks \(row.detail)"
            finding.statement = "ALTER TABLE \(name) CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci;"
        case .definer:
            finding.problem =
                "its definer \(row.detail) does not exist in the estate; `trivet move` and `trivet db follow` replace it with the database's user"
        case .event:
            finding.problem = "MariaDB events do not run in the estate: add a job under `jobs:` instead"
            if row.detail != "DISABLED" { finding.decisionName = MoveDecision.name("event", for: name) }
        case .setting:
            let setting = OldDatabaseSetting(name: row.object, value: row.detail)
            guard setting.affectsQueries else { return nil }
            finding.problem =
                "the old server uses `\(row.detail)`, but the estate uses MariaDB's default. If the application "
                + "depends on it, \(setting.remedy)"
            finding.decisionName = "database-\(Paths.slug(row.object))"
        case .server where isMySQL:
            finding.object = "MySQL \(row.object)"
            finding.problem =
                "the estate runs MariaDB, which cannot replicate MySQL. The outage lasts as long as "
                + "loading the whole database, and `--back` cannot return it"
            finding.decisionName = "mysql"
        case .server, .denied, .serverDefault, .size, .user, .writer, .role, .connection: return nil
        }
        return finding
    }
}
