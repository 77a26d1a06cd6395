import Escaping
package import Estate

/// The account with which an application uses the database server of its own stack, and the names that this account gets
/// in the estate's database.
struct BundledDatabase {
    private struct Account {
        var name: String
        var user: String
        var password: String
    }

    private static let otherServers: Set<String> = [
        "REDIS", "VALKEY", "MONGO", "MONGODB", "CLICKHOUSE", "INFLUX", "INFLUXDB", "SQLITE", "GEOIP",
    ]
    /// The things other than a database that a variable such as `DB_HOST_NAME` names.
    private static let otherSubjects: Set<String> = [
        "APP", "APPLICATION", "CONNECTION", "CONTAINER", "DRIVER", "HOST", "IMAGE", "POOL", "SCHEMA", "SERVER",
        "SERVICE", "TABLE", "USER", "VOLUME",
    ]
    /// The values with which a variable such as `KC_DB` chooses a driver or turns something on.
    private static let choices: Set<String> = [
        "postgres", "postgresql", "pgsql", "pg", "pgvector", "mysql", "mariadb", "sqlite", "true", "false", "yes", "no",
    ]
    private static let offValues: Set<String> = ["", "0", "false", "no", "off", "none", "disable", "disabled"]

    let engine: DumpEngine
    let hosts: [String]
    /// The database that the clients use.
    let name: String
    /// The further databases that they use. A user of the estate's server owns only one.
    let otherNames: [String]
    let user: String
    /// The password, or the ``VariableMark`` of its secret.
    let password: String
    let newName: String
    let newUser: String
    /// Whether the clients name no database, so that PostgreSQL takes the user's name.
    private let isNameImplied: Bool

    private var connections: ConnectionString { ConnectionString(hosts: hosts) }

    /// Reads the account from the variables of the server and its clients. Returns nil if they do not state it.
    init?(
        _ engine: DumpEngine,
        hosts: [String],
        server: [Credential],
        clients: [Credential],
        stack: String,
        estate: Estate
    ) {
        let parts = clients.flatMap { ConnectionString(hosts: hosts).parts(of: $0.value) }
        let paths: [String] = parts.filter { $0.part == .database }.map { $0.value }
        let variables: [Credential] = clients.filter(Self.namesDatabase)
        let named: [String] = (paths.filter { !$0.isEmpty } + variables.map(\.value)).unique
        let found = engine == .postgres ? Self.postgresAccount(server) : Self.mariaDBAccount(server, clients, named)
        guard var account = found,
            !VariableMark.occurs(in: account.password) || VariableMark.variable(in: account.password) != nil
        else { return nil }
        let isImplied = engine == .postgres && named.isEmpty && !paths.isEmpty
        let isStated = paths.contains { !$0.isEmpty } || variables.contains { Self.isUnambiguous($0.name) }
        if isImplied { account.name = account.user }
        if isStated, let first = named.first, !named.contains(account.name) { account.name = first }
        let used = account.name
        isNameImplied = isImplied
        otherNames = named.filter { $0 != used }
        var taken = Set(estate.databaseNames + ["root", "public", "trivet", "prometheus"])
        taken.formUnion(
            engine == .postgres
                ? estate.postgres?.allUsers.map(\.name) ?? [] : estate.database?.allUsers.map(\.name) ?? []
        )
        func free(_ wanted: String) -> String {
            let isValid =
                engine == .postgres ? { Names.isPostgresDatabase($0) && Names.isPostgresUser($0) } : Names.isDatabase
            return [wanted, stack].first(where: { isValid($0) && !taken.contains($0) }) ?? "\(stack)_db"
        }
        self.engine = engine
        self.hosts = hosts
        (name, user, password) = (account.name, account.user, account.password)
        newName = free(account.name)
        newUser = free(account.user)
    }

    private static func mariaDBAccount(_ server: [Credential], _ clients: [Credential], _ named: [String]) -> Account? {
        func setting(_ key: String) -> String? {
            server.first(where: { ["MARIADB_\(key)", "MYSQL_\(key)"].contains($0.name) && !$0.value.isEmpty })?.value
        }
        let usesRoot = clients.contains { entry in
            (namesUser(entry.name) && entry.value == "root") || entry.value.containsBytes("://root:")
        }
        let user: String = usesRoot ? "root" : setting("USER") ?? "root"
        guard let name = setting("DATABASE") ?? named.first,
            let password = setting(user == "root" ? "ROOT_PASSWORD" : "PASSWORD")
        else { return nil }
        return Account(name: name, user: user, password: password)
    }

    /// The official image has one user, and names the database after it by default.
    private static func postgresAccount(_ server: [Credential]) -> Account? {
        func setting(_ key: String) -> String? {
            server.first { $0.name == "POSTGRES_\(key)" && !$0.value.isEmpty }?.value
        }
        let user = setting("USER") ?? "postgres"
        return setting("PASSWORD").map { Account(name: setting("DB") ?? user, user: user, password: $0) }
    }

    private static func namesUser(_ variable: String) -> Bool {
        let words = Passwords.words(variable)
        let isOfUser =
            ["USER", "USERNAME", "DBUSER"].contains(words.last ?? "") || Array(words.suffix(2)) == ["USER", "NAME"]
        return variable == "PGUSER" || (Passwords.isOfDatabase(variable) && isOfUser)
    }

    private static func namesDatabase(_ entry: Credential) -> Bool {
        let words = Passwords.words(entry.name)
        let isOfName = ["NAME", "DATABASE", "DB", "DBNAME"].contains(words.last ?? "")
        guard entry.name == "PGDATABASE" || (Passwords.isOfDatabase(entry.name) && isOfName), !entry.value.isEmpty,
            !entry.value.containsByte(of: "/:=. "), Int(entry.value) == nil
        else { return false }
        let subject: String = words.last == "NAME" ? words.dropLast().last ?? "" : ""
        guard otherServers.isDisjoint(with: words), !otherSubjects.contains(subject) else { return false }
        return isUnambiguous(entry.name) || !choices.contains(entry.value.lowercased())
    }

    /// Whether a variable can only hold a database's name, as `DB_NAME` does but `KC_DB` does not.
    private static func isUnambiguous(_ variable: String) -> Bool {
        let words = Passwords.words(variable)
        let aboutDatabases: [String] = words.filter { Passwords.isOfDatabase($0) }
        return ["PGDATABASE", "DBNAME", "NAME"].contains(words.last ?? "") || aboutDatabases.count > 1
    }

    /// Returns the reason why the clients cannot be given the estate's database, or nil if they can.
    ///
    /// - Parameter commands: the words of their commands, which stay as they are.
    func obstacle(for clients: [Credential], commands: [String]) -> String? {
        let parts = clients.flatMap { connections.parts(of: $0.value) }
        let fixed = commands.flatMap { connections.parts(of: $0) }
        let fixedNames: [String] = fixed.filter { $0.part == .database && !$0.value.isEmpty }.map { $0.value }
        if let other = (otherNames + fixedNames).first(where: { $0 != name }) {
            let both: String = [name, other].sorted().joined(separator: " and ")
            return "the application uses both the databases \(both), but a user of the estate's owns only one"
        }
        if let other = (parts + fixed).first(where: { $0.part == .user && $0.value != user }) {
            return "the application logs in as both \(user) and \(other.value)"
        }
        if fixed.contains(where: { $0.part == .user && user != newUser }) || !fixedNames.isEmpty && name != newName {
            return "a command names the database or its user, which would get another name"
        }
        let statesUser = parts.contains { $0.part == .user } || clients.contains { isUser($0) }
        let statesName = parts.contains { $0.part == .database && !$0.value.isEmpty } || clients.contains { isName($0) }
        let isComplete = (user == newUser || statesUser) && (name == newName || statesName || isNameImplied)
        return isComplete ? nil : Self.unstated
    }

    static let unstated = "the variables do not state the database's name, user and password"

    private func isUser(_ entry: Credential) -> Bool { Self.namesUser(entry.name) && entry.value == user }
    private func isName(_ entry: Credential) -> Bool { Self.namesDatabase(entry) && entry.value == name }

    /// Returns the value that a client's variable needs for the estate's database.
    func redirected(_ entry: Credential) -> String {
        let value = entry.value
        if isUser(entry) { return newUser }
        if isName(entry) { return newName }
        if entry.name == "PGSSLROOTCERT" { return DatabaseHost.authorityPath }
        if Passwords.isHost(entry.name), hosts.contains(value.bytes(before: ":")) {
            return value.containsBytes(":") ? "\(DatabaseHost.name):\(engine.port)" : DatabaseHost.name
        }
        let changed: String? = connections.rewriting(value) { (part: ConnectionString.Part, old: String) -> String in
            switch part {
            case .host: return DatabaseHost.name + old.trimmingBytePrefix(old.bytes(before: ":"))
            case .user: return newUser
            case .database: return old.isEmpty && !isNameImplied ? "" : newName
            case .encryption: return old
            case .authority: return DatabaseHost.authorityPath
            }
        }
        return changed ?? value
    }

    /// Returns the variables that make a client trust the estate's certificate authority, if it asks for TLS.
    func trustVariables(for client: [Credential]) -> [String] {
        let parts = client.flatMap { connections.parts(of: $0.value) }
        let inVariables: [Credential] = client.filter { entry in
            let isOfTLS = Passwords.words(entry.name).contains { ["SSL", "SSLMODE", "TLS"].contains($0) }
            return entry.name == "PGSSLMODE" || isOfTLS && Passwords.isOfDatabase(entry.name)
        }
        let settings: [String] = parts.filter { $0.part == .encryption }.map { $0.value } + inVariables.map(\.value)
        let modes: [String] = settings.map { $0.lowercased() }.filter { !Self.offValues.contains($0) }
        guard !modes.isEmpty else { return [] }
        // Node's drivers verify in every mode. With this file, libpq would start to verify other servers too.
        let verifies = engine == .postgres && modes.contains { $0.hasBytePrefix("verify") }
        return ["NODE_EXTRA_CA_CERTS"] + (verifies ? ["PGSSLROOTCERT"] : [])
    }
}

extension DumpEngine {
    var title: String { self == .postgres ? "PostgreSQL" : "MariaDB" }
    var port: Int { self == .postgres ? PostgresSpec.port : 3306 }
}

/// A database of the estate that replaces a service of an added stack.
package struct AddedDatabase: Sendable {
    package var isPostgres: Bool
    package var name: String
    package var user: String
    package var password: SecretReference
    package var extensions: [String] = []

    /// The keys that lead to its entry in the estate file.
    package var path: [String] { [isPostgres ? "postgres" : "database", "databases", name] }
}

extension EstateText {
    /// Returns the estate file with a database added, or nil if the file's layout does not allow the insertion.
    package static func adding(database: AddedDatabase, to text: String) -> String? {
        var entry = YAMLValue.mapping([])
        if database.user != database.name { entry["user"] = .text(database.user) }
        entry["password"] = .secret(named: database.password.name)
        if !database.extensions.isEmpty { entry["extensions"] = .texts(database.extensions) }
        return adding(entry, at: database.path, to: text)
    }
}
