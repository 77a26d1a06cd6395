import Escaping
import Estate

/// The account with which an application uses the MariaDB or MySQL server of its own stack, and the names that this
/// account gets in the estate's database.
struct BundledDatabase {
    let hosts: [String]
    let name: String
    let user: String
    /// The password, or the ``VariableMark`` of its secret.
    let password: String
    let newName: String
    let newUser: String
    private let address: String

    /// Reads the account from the variables of the server and its clients. Returns nil if they do not state it.
    init?(hosts: [String], server: [Credential], clients: [Credential], stack: String, estate: Estate) {
        func setting(_ key: String) -> String? {
            server.first(where: { ["MARIADB_\(key)", "MYSQL_\(key)"].contains($0.name) && !$0.value.isEmpty })?.value
        }
        let usesRoot = clients.contains { entry in
            (Self.namesUser(entry.name) && entry.value == "root") || entry.value.containsBytes("://root:")
        }
        let user: String = usesRoot ? "root" : setting("USER") ?? "root"
        guard let name = setting("DATABASE") ?? clients.first(where: { Self.namesDatabase($0.name) })?.value,
            let password = setting(user == "root" ? "ROOT_PASSWORD" : "PASSWORD"),
            !VariableMark.occurs(in: password) || VariableMark.variable(in: password) != nil
        else { return nil }
        var taken: Set<String> = ["root", "public", "trivet", "prometheus"]
        if let present = estate.database {
            taken.formUnion(present.databases.map(\.name))
            taken.formUnion(present.allUsers.map(\.name))
        }
        func free(_ wanted: String) -> String {
            [wanted, stack].first(where: { Names.isDatabase($0) && !taken.contains($0) }) ?? "\(stack)_db"
        }
        self.hosts = hosts
        self.name = name
        self.user = user
        self.password = password
        newName = free(name)
        newUser = free(user)
        address = estate.network.service
    }

    private static func namesUser(_ variable: String) -> Bool {
        Passwords.isOfDatabase(variable)
            && ["USER", "USERNAME", "DBUSER"].contains(Passwords.words(variable).last ?? "")
    }

    private static func namesDatabase(_ variable: String) -> Bool {
        Passwords.isOfDatabase(variable)
            && ["NAME", "DATABASE", "DB", "DBNAME"].contains(Passwords.words(variable).last ?? "")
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
            return value.containsBytes(":") ? "\(address):3306" : address
        }
        guard let server = host(inURL: value), let rest = value.bytes(after: "@\(server)") else { return value }
        let login = value.bytes(before: "@").replacingBytes("://\(user):", with: "://\(newUser):")
        return "\(login)@\(address)" + rest.replacingBytes("/\(name)", with: "/\(newName)")
    }
}
