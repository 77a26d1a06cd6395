/// The estate's PostgreSQL settings.
package struct PostgresSpec: Sendable, Equatable {
    package struct Database: Sendable, Equatable {
        package var name: String
        package var owner: User
        /// The extensions that Trivet creates, sorted by name.
        package var extensions: [String] = []
    }

    package struct User: Sendable, Equatable {
        package var name: String
        package var password: SecretReference
        /// The databases in which the user acts as their owner, sorted by name.
        package var writes: [String] = []
        /// The databases that the user may only read, sorted by name.
        package var reads: [String] = []
        /// The most connections of the user on all hosts together, or nil for a share of the total.
        package var connections: Int?
    }

    /// The port at the service address, on which applications reach the primary.
    package static let port = 5432
    /// The port of PostgreSQL itself.
    package static let serverPort = 5433
    package static let patroniPort = 8008
    package static let etcdPort = 2379
    package static let etcdPeerPort = 2380
    /// The number of members with which PostgreSQL survives the loss of a host.
    package static let replicatedMembers = 3

    /// The number of hosts that run PostgreSQL: one or three.
    package var members: Int
    /// The databases, sorted by name.
    package var databases: [Database] = []
    /// The users other than the owners, sorted by name.
    package var users: [User] = []
    /// The size of each member's shared buffers in bytes, or nil to derive it from the host's memory.
    package var memory: Int?
    /// The number of connections that all applications together may have.
    package var connections = 200

    /// All users, including the owner of each database.
    package var allUsers: [User] { databases.map(\.owner) + users }

    /// The names of the users who must leave connections for the others. A sole user may take all.
    package var sharingUsers: [String] {
        allUsers.count > 1 ? allUsers.filter { $0.connections == nil }.map(\.name) : []
    }

    package func database(named name: String) -> Database? { databases.first { $0.name == name } }
}

extension Estate {
    /// The hosts that run PostgreSQL. They are the first ones in the estate file, so that the choice is stable.
    package var postgresMembers: [Host] { Array(hosts.prefix(postgres?.members ?? 0)) }

    /// The names of the databases of both engines.
    package var databaseNames: [String] {
        let mariaDB: [String] = database?.databases.map(\.name) ?? []
        return mariaDB + (postgres?.databases.map(\.name) ?? [])
    }
}

extension Names {
    /// The longest name of a PostgreSQL database. Copies add a suffix, and PostgreSQL allows 63 bytes.
    package static let longestPostgresDatabase = 40

    package static func isPostgresDatabase(_ text: String) -> Bool {
        isDatabase(text) && text.utf8.count <= longestPostgresDatabase
            && !["postgres", "template0", "template1"].contains(text) && !text.hasPrefix("trivet_")
    }

    package static func isPostgresUser(_ text: String) -> Bool {
        let isReserved =
            ["postgres", "public", "none", "all"].contains(text) || text.hasPrefix("pg_") || text.hasPrefix("trivet_")
        return isCompose(text) && !isReserved
    }
}
