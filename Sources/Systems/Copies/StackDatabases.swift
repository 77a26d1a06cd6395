package import Estate
package import Planning

/// The estate's databases that a stack uses, and what a copy needs to stand in for their servers. It has no secrets.
package struct StackDatabases: Sendable, Equatable, Codable {
    /// A user of MariaDB, with the defaults that the router gives its sessions.
    package struct Account: Sendable, Equatable, Codable {
        package var name: String
        package var writes: [String]
        package var reads: [String] = []
        package var characterSet: String?
        package var timezone: String?
        package var sqlMode: String?

        package init(name: String, writes: [String]) {
            self.name = name
            self.writes = writes
        }

        package init(_ user: DatabaseUser) {
            self.init(name: user.name, writes: user.writes)
            reads = user.reads
            characterSet = user.characterSet?.rawValue
            timezone = user.timezone
            sqlMode = user.sqlMode?.text
        }
    }

    package let items: [BackupItem]
    /// The users that can reach one of the MariaDB databases.
    package let accounts: [Account]
    /// The address at which containers expect both servers.
    package let address: String

    /// Returns nil if there are no databases.
    package init?(_ items: [BackupItem], accounts: [Account], address: String) {
        guard !items.isEmpty else { return nil }
        let names = Set(items.filter { $0.kind == .database }.map(\.name))
        self.items = items
        self.accounts = accounts.filter { !names.isDisjoint(with: $0.writes + $0.reads) }
        self.address = address
    }

    /// Includes the databases that the stack only reads.
    ///
    /// - Parameter others: further databases, whose passwords the application keeps in its own files.
    package init?(of stack: Stack, in estate: Estate, and others: [BackupItem] = []) {
        let users: [DatabaseUser] = estate.database?.allUsers ?? []
        let mariaDB: [String] = users.filter { stack.uses($0.password) }.flatMap(\.reads)
        let postgres: [String] = (estate.postgres?.allUsers ?? []).filter { stack.uses($0.password) }.flatMap(\.reads)
        let read: [BackupItem] = mariaDB.map { BackupItem(.database, $0) } + postgres.map { BackupItem(.postgres, $0) }
        let all: [BackupItem] = (stack.databases(in: estate) + read + others).unique
        self.init(all, accounts: users.map(Account.init), address: estate.network.service)
    }

    package func names(of kind: BackupItem.Kind) -> [String] { items.filter { $0.kind == kind }.map(\.name) }
}
