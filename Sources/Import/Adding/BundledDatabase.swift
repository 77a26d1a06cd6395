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

    let engine: DumpEngine
    let hosts: [String]
    let name: String
    let user: String
    /// The password, or the ``VariableMark`` of its secret.
    let password: String
    let newName: String
    let newUser: String
    private let address: String

    /// Reads the account from the variables of the server and its clients. Returns nil if they do not state it.
    init?(
        _ engine: DumpEngine,
        hosts: [String],
        server: [Credential],
        clients: [Credential],
        stack: String,
        estate: Estate
    ) {
        let found = engine == .postgres ? Self.postgresAccount(server) : Self.mariaDBAccount(server, clients)
        guard let account = found,
            !VariableMark.occurs(in: account.password) || VariableMark.variable(in: account.password) != nil
        else { return nil }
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
        address = estate.network.service
    }

    private static func mariaDBAccount(_ server: [Credential], _ clients: [Credential]) -> Account? {
        func setting(_ key: String) -> String? {
            server.first(where: { ["MARIADB_\(key)", "MYSQL_\(key)"].contains($0.name) && !$0.value.isEmpty })?.value
        }
        let usesRoot = clients.contains { entry in
            (namesUser(entry.name) && entry.value == "root") || entry.value.containsBytes("://root:")
        }
        let user: String = usesRoot ? "root" : setting("USER") ?? "root"
        guard let name = setting("DATABASE") ?? clients.first(where: { namesDatabase($0.name) })?.value,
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
        let isOfUser = ["USER", "USERNAME", "DBUSER"].contains(Passwords.words(variable).last ?? "")
        return variable == "PGUSER" || (Passwords.isOfDatabase(variable) && isOfUser)
    }

    private static func namesDatabase(_ variable: String) -> Bool {
        let isOfName = ["NAME", "DATABASE", "DB", "DBNAME"].contains(Passwords.words(variable).last ?? "")
        return variable == "PGDATABASE" || (Passwords.isOfDatabase(variable) && isOfName)
    }

    private func host(inURL value: String) -> String? {
        let host = value.bytes(after: "@")?.splitBytes(atAnyOf: ":/").first
        return value.containsBytes("://") ? hosts.first(where: { $0 == host }) : nil
    }

    /// Whether the clients have a variable for each name that changes.
    func canRedirect(_ clients: [Credential]) -> Bool {
        let hasUser = user == newUser || clients.contains { Self.namesUser($0.name) && $0.value == user }
        let hasName = name == newName || clients.contains { Self.namesDatabase($0.name) && $0.value == name }
        return (hasUser && hasName) || clients.contains { host(inURL: $0.value) != nil }
    }

    /// Returns the value that a client's variable needs for the estate's database.
    func redirected(_ entry: Credential) -> String {
        let value = entry.value
        if Self.namesUser(entry.name), value == user { return newUser }
        if Self.namesDatabase(entry.name), value == name { return newName }
        if Passwords.isHost(entry.name), hosts.contains(value.bytes(before: ":")) {
            return value.containsBytes(":") ? "\(address):\(engine.port)" : address
        }
        guard let server = host(inURL: value), let rest = value.bytes(after: "@\(server)") else { return value }
        let login = value.bytes(before: "@").replacingBytes("://\(user):", with: "://\(newUser):")
        return "\(login)@\(address)" + rest.replacingBytes("/\(name)", with: "/\(newName)")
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
