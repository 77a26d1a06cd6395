/// The kind of database server that the estate runs.
package enum DatabaseEngine: String, Sendable, Codable, CaseIterable {
    /// A MariaDB Galera cluster. Every member has a full copy, so the cluster survives the loss of any one member.
    case galera
    /// A single MariaDB server on the first host.
    case mariadb

    /// Returns the default engine: Galera with three or more hosts, and a single MariaDB server otherwise.
    package static func usual(for hosts: [Host]) -> DatabaseEngine {
        hosts.count >= minimumHosts ? .galera : .mariadb
    }

    /// The minimum number of hosts with which Galera can survive the loss of one.
    package static let minimumHosts = 3
}

/// The estate's database settings: engine, databases, users and tuning.
package struct DatabaseSpec: Sendable, Equatable {
    package var engine: DatabaseEngine
    /// The databases, sorted by name.
    package var databases: [Database]
    /// The users other than the database owners, sorted by name.
    package var users: [DatabaseUser] = []
    /// The buffer pool size of each database member in bytes, or nil to derive it from the host's memory.
    package var memory: Int?
    /// The size in bytes of the write-set cache from which a returning Galera member catches up, or nil for the
    /// default.
    package var cache: Int?
    package var detection: FailureDetection = .usual
    /// The read consistency level for users that do not set their own.
    package var causality: Causality = .estate
    /// The threshold of the SQL router's slow query log in seconds, or nil if the log is disabled.
    package var slowLog: Double?
    package var defaults = DatabaseDefaults.current
    /// The further options of every database server, sorted by name.
    package var settings: [DatabaseSetting] = []

    package init(engine: DatabaseEngine, databases: [Database] = []) {
        self.engine = engine
        self.databases = databases
    }

    /// All database users, including the owner of each database.
    package var allUsers: [DatabaseUser] { databases.map(\.owner) + users }
}

/// A database and the user that has full access to it.
package struct Database: Sendable, Equatable {
    package var name: String
    package var owner: DatabaseUser

    package init(name: String, owner: DatabaseUser) {
        self.name = name
        self.owner = owner
    }
}

/// A database account with its grants and routing settings.
package struct DatabaseUser: Sendable, Equatable {
    package var name: String
    package var password: SecretReference
    /// The databases to which the user has full access, sorted by name.
    package var writes: [String] = []
    /// The databases to which the user has read-only access, sorted by name.
    package var reads: [String] = []
    package var routing: RoutingPolicy = .split
    /// The user's read consistency level, or nil to use the estate's default.
    package var causality: Causality?
    /// The user's maximum number of concurrent connections per SQL router, or nil for no limit.
    package var connections: Int?
    /// Whether each of the user's writes also stores a record of itself. If a database server fails during a write,
    /// that record shows on the other servers whether the write committed.
    package var isExactlyOnce = false
    /// The character set of connections whose client chooses none, or nil for utf8mb4.
    package var characterSet: DatabaseCharacterSet?
    /// The time zone that sessions start with, as a name or an offset, or nil for the database server's.
    package var timezone: String?
    /// The `sql_mode` that sessions start with, or nil for MariaDB's default.
    package var sqlMode: SQLMode?
}

/// Determines which database member the SQL router sends a user's statements to.
package enum RoutingPolicy: String, Sendable, Codable, CaseIterable {
    /// Sends writes and transactions to the writer, and other reads to the local database member.
    case split
    /// Sends all statements to the writer.
    case writer
    /// Sends all statements to the database member on the same host.
    case local
    /// Sends reads to any database member.
    case any
}

/// The read consistency level, which determines the earlier writes that a read is guaranteed to see.
package enum Causality: String, Sendable, Codable, CaseIterable {
    /// Reads see all earlier writes of the same session.
    case session
    /// Reads see all earlier writes of any client, through any router.
    case estate
    /// Reads see a write only once it has replicated to the database member that serves them.
    case off
}

/// The MariaDB version whose default collations and transaction isolation apply.
package enum DatabaseDefaults: String, Sendable, CaseIterable {
    case current
    case mariadb10 = "mariadb-10"
}

/// How quickly Galera evicts an unresponsive member. Writes block until it does.
package enum FailureDetection: String, Sendable, Codable, CaseIterable {
    /// Evicts an unresponsive member after two seconds.
    case usual
    /// Evicts an unresponsive member after half a second. It suits only hosts that never stall for that long.
    case fast
}
