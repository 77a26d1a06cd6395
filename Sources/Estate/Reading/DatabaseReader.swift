/// Parses the `database:` section of the estate file.
enum DatabaseReader {
    private static let keys = [
        "engine", "databases", "users", "memory", "cache", "failure_detection", "causal", "slow_log", "defaults",
        "settings",
    ]
    private static let routerKeys = [
        "routing", "causal", "connections", "exactly_once", "character_set", "timezone", "sql_mode",
    ]
    static let example = "`database: { databases: { forum: { password: !secret forum-db } } }`"

    /// Parses the database settings. The default engine depends on the number of hosts.
    static func read(_ cursor: Cursor, hosts: [Host]) -> DatabaseSpec {
        var spec = DatabaseSpec(engine: .usual(for: hosts))
        if case .scalar = cursor.node.content {
            spec.engine = cursor.oneOf(DatabaseEngine.self) ?? spec.engine
            return spec
        }
        guard let mapping = cursor.mapping(example, known: keys) else { return spec }
        spec.engine = mapping["engine"]?.oneOf(DatabaseEngine.self) ?? spec.engine
        spec.databases = (mapping["databases"].map(databases) ?? []).sorted { $0.name < $1.name }
        spec.users = (mapping["users"].map(users) ?? []).sorted { $0.name < $1.name }
        spec.memory = mapping["memory"].flatMap { size($0, "memory", least: 128 << 20) }
        spec.cache = mapping["cache"].flatMap { size($0, "cache", least: 64 << 20) }
        spec.detection = mapping["failure_detection"]?.oneOf(FailureDetection.self) ?? .usual
        spec.causality = mapping["causal"]?.oneOf(Causality.self) ?? .estate
        spec.defaults = mapping["defaults"]?.oneOf(DatabaseDefaults.self) ?? .current
        spec.slowLog = mapping["slow_log"].flatMap(slowLog)
        spec.settings = mapping["settings"].map(DatabaseSettingsReader.read) ?? []
        return spec
    }

    private static func slowLog(_ cursor: Cursor) -> Double? {
        func seconds(_ text: String) -> Double? {
            text.hasSuffix("ms")
                ? UInt32(text.dropLast(2)).map { Double($0) / 1000 } : Periods.seconds(text).map(Double.init)
        }
        let form = "a duration, such as `slow_log: 500ms` or `2s`, or `off`"
        return cursor.text(form, as: "a valid duration", where: { $0 == "off" || seconds($0) != nil }).flatMap(seconds)
    }

    private static func databases(_ cursor: Cursor) -> [Database] {
        (cursor.mapping("`databases: { forum: { password: !secret forum-db } }`")?.entries ?? []).compactMap { entry in
            if !Names.isDatabase(entry.key) {
                entry.name.fault(
                    "`\(entry.key)` is not a valid database name",
                    "use up to 64 letters, digits, `_` and `-`, such as `forum`, and avoid MariaDB's system database names"
                )
            }
            let mapping = entry.value.mapping(
                "`\(entry.key): { password: !secret \(entry.key)-db }`",
                known: ["user", "password"] + routerKeys
            )
            guard let mapping else { return nil }
            let name = mapping["user"].flatMap(userName) ?? entry.key
            if mapping["user"] == nil, Names.isDatabase(entry.key) { checkUser(entry.name, named: entry.key) }
            guard let user = user(name, mapping, secret: "\(entry.key)-db") else { return nil }
            return Database(name: entry.key, owner: granting(user, writes: [entry.key]))
        }
    }

    private static func users(_ cursor: Cursor) -> [DatabaseUser] {
        let example = "{ password: !secret reporter, reads: [forum] }"
        return (cursor.mapping("`users: { reporter: \(example) }`")?.entries ?? []).compactMap { entry in
            checkUser(entry.name, named: entry.key)
            let known = ["password", "reads", "writes"] + routerKeys
            guard let mapping = entry.value.mapping("`\(entry.key): \(example)`", known: known) else { return nil }
            let reads = mapping["reads"].map(names) ?? []
            let writes = mapping["writes"].map(names) ?? []
            if mapping["reads"] == nil, mapping["writes"] == nil {
                entry.name.fault("this user has no access to any database", "add `reads: [forum]` or `writes: [forum]`")
            }
            for both in reads where writes.contains(both) {
                mapping["reads"]?.fault(
                    "`\(both)` is also listed under `writes`",
                    "remove it from `reads`: write access includes read access"
                )
            }
            return user(entry.key, mapping, secret: entry.key).map { granting($0, writes: writes, reads: reads) }
        }
    }

    private static func user(_ name: String, _ mapping: MappingCursor, secret: String) -> DatabaseUser? {
        let password = mapping.require("password", "add `password: !secret \(secret)`")?.password(secret: secret)
        let routing = mapping["routing"]?.oneOf(RoutingPolicy.self) ?? .split
        let connections = mapping["connections"].flatMap(connections)
        let causality = mapping["causal"]?.oneOf(Causality.self)
        let isExactlyOnce = mapping["exactly_once"]?.flag() ?? false
        let characterSet = mapping["character_set"]?.oneOf(DatabaseCharacterSet.self)
        let timezone = mapping["timezone"].flatMap(TimeZoneReader.readNameOrOffset)
        let sqlMode = mapping["sql_mode"].flatMap(sqlMode)
        guard let password else { return nil }
        return DatabaseUser(
            name: name,
            password: password,
            routing: routing,
            causality: causality,
            connections: connections,
            isExactlyOnce: isExactlyOnce,
            characterSet: characterSet,
            timezone: timezone,
            sqlMode: sqlMode
        )
    }

    private static func sqlMode(_ cursor: Cursor) -> SQLMode? {
        let example = #"modes that are separated by commas, such as `sql_mode: NO_ENGINE_SUBSTITUTION`, or `""`"#
        guard let mode = cursor.text(example).map(SQLMode.init) else { return nil }
        for flag in mode.unsupportedFlags {
            let nearest = Spelling.nearest(to: flag, among: SQLMode.supportedFlags.sorted())
            cursor.fault(
                "the router cannot start sessions with the mode `\(flag)`",
                nearest.map { "did you mean `\($0)`?" } ?? "remove it, and let the application run `SET sql_mode`"
            )
        }
        return mode
    }

    private static func granting(_ user: DatabaseUser, writes: [String], reads: [String] = []) -> DatabaseUser {
        var user = user
        user.writes = writes.sorted()
        user.reads = reads.sorted()
        return user
    }

    private static func userName(_ cursor: Cursor) -> String? {
        guard let name = cursor.text("a user's name, such as `user: forum`") else { return nil }
        checkUser(cursor, named: name)
        return name
    }

    private static func checkUser(_ cursor: Cursor, named name: String) {
        guard !Names.isDatabaseUser(name) else { return }
        cursor.fault(
            "`\(name)` is not a valid database user name",
            "use up to 64 letters, digits, `_`, `-` and `.`, such as `forum`, and avoid reserved names like `root`"
        )
    }

    static func names(_ cursor: Cursor) -> [String] {
        (cursor.list("a list of databases, such as `[forum]`") ?? []).compactMap {
            $0.text("a database, such as `forum`")
        }
    }

    static func connections(_ cursor: Cursor) -> Int? {
        let form = "a number from 1 to 10000, such as `connections: 50`"
        return cursor.number(form, as: "a valid number of connections", in: 1...10_000)
    }

    static func size(_ cursor: Cursor, _ key: String, least: Int) -> Int? {
        let form = "a size of \(least >> 20)M or more, such as `\(key): 2G`"
        return cursor.size(form, as: "a valid \(key) size", least: least)
    }
}

extension Cursor {
    /// Parses a credential, which must be a `!secret NAME` reference instead of plain text.
    func password(secret name: String, key: String = "password") -> SecretReference? {
        if isSecret { return secret() }
        fault(
            "`\(key)` must not be stored as plain text in the estate file",
            "run `trivet secret set \(name)` to store the value, then set `\(key): !secret \(name)`"
        )
        return nil
    }
}
