import Escaping
package import Estate
import Planning
import RouterProtocol

/// The databases and roles that exist on a server. Trivet keeps those that were removed from the estate file.
package struct PostgresContents: Sendable, Equatable, Codable {
    package struct Database: Sendable, Equatable, Codable {
        package var name: String
        package var owner: String
        package var bytes = 0
        var allowsConnections = true
        /// The roles besides the owner that may connect, sorted. `public` stands for everybody.
        var clients: [String] = []
        /// The roles whose sessions start as the owner, sorted.
        var writers: [String] = []
    }

    package struct Role: Sendable, Equatable, Codable {
        package var name: String
        var mayLogIn = true
        /// The roles whose privileges it has, sorted.
        package var groups: [String] = []
        /// The role's connection limit, if it has one.
        var connections: Int?
    }

    package var databases: [Database] = []
    package var roles: [Role] = []
    /// The extensions of those databases for which the estate file lists some.
    var extensions: [String: [String]] = [:]
    /// Those of them that the superuser has created, and that are older than their packages.
    var outdatedExtensions: [String: [String]] = [:]

    package func database(named name: String) -> Database? { databases.first { $0.name == name } }

    /// The databases that the estate file does not name, such as restored copies.
    package func keptDatabases(beside spec: PostgresSpec) -> [String] {
        databases.map(\.name).filter { spec.database(named: $0) == nil }
    }

    package func keptUsers(beside spec: PostgresSpec) -> [String] {
        let wanted = Self.roles(for: spec).map(\.name)
        return roles.map(\.name).filter { !wanted.contains($0) }
    }

    /// Describes what a role may do, such as `reads forum`.
    package func rights(of role: String) -> [String] {
        databases.compactMap { database in
            if database.owner == role { return "owns \(database.name)" }
            guard database.clients.contains(role) else { return nil }
            return "\(database.writers.contains(role) ? "writes" : "reads") \(database.name)"
        }
    }

    /// A reader may read every table of the server, but connect only to the listed databases.
    static func roles(for spec: PostgresSpec) -> [Role] {
        let own = [PostgresRouterSettings.role, PostgresNames.restoredOwner].map { Role(name: $0) }
        let ofDatabases = spec.databases.map { Role(name: $0.owner.name, connections: $0.owner.connections) }
        let others = spec.users.map { user -> Role in
            let owners = user.writes.compactMap { spec.database(named: $0)?.owner.name }
            let groups: [String] = owners + (user.reads.isEmpty ? [] : ["pg_read_all_data"])
            return Role(name: user.name, groups: groups.sorted(), connections: user.connections)
        }
        return own + ofDatabases + others
    }
}

/// A change that brings a server's databases or roles in line with the estate file.
package enum PostgresContentAction: Sendable, Equatable {
    case role(PostgresContents.Role, present: PostgresContents.Role?)
    case database(String, PostgresCluster.Database, present: PostgresContents.Database?)
    case addExtension(String, database: String)
    case updateExtension(String, database: String)

    static func all(from present: PostgresContents, to spec: PostgresSpec, _ cluster: PostgresCluster) -> [Self] {
        let roles: [Self] = PostgresContents.roles(for: spec).compactMap { wanted in
            let role = present.roles.first { $0.name == wanted.name }
            return role == wanted ? nil : .role(wanted, present: role)
        }
        let databases: [Self] = cluster.databases.sorted { $0.key < $1.key }.flatMap { name, wanted -> [Self] in
            let database = present.database(named: name)
            let missing = wanted.extensions.filter { present.extensions[name]?.contains($0) != true }
            let additions: [Self] = missing.map { .addExtension($0, database: name) }
            let updates: [Self] = present.outdatedExtensions[name, default: []].map {
                .updateExtension($0, database: name)
            }
            let isCurrent = database?.differences(from: wanted).isEmpty == true
            return (isCurrent ? [] : [.database(name, wanted, present: database)]) + updates + additions
        }
        return roles + closingOfCopies(in: present, cluster) + databases
    }

    /// A user who loses access to a database must not keep reading the copies that restores have left.
    private static func closingOfCopies(in present: PostgresContents, _ cluster: PostgresCluster) -> [Self] {
        let losers = cluster.databases.flatMap { name, wanted in
            (present.database(named: name)?.clients ?? []).filter { !(wanted.readers + wanted.writers).contains($0) }
        }
        let copies = present.databases.filter {
            cluster.databases[$0.name] == nil && $0.clients.contains(where: losers.contains)
        }
        return copies.map { .database($0.name, PostgresCluster.Database(owner: $0.owner), present: $0) }
    }

    var id: String {
        switch self {
        case .role(let role, _): "role \(role.name)"
        case .database(let name, _, _): "database \(name)"
        case .addExtension(let name, let database), .updateExtension(let name, let database):
            "extension \(name) \(database)"
        }
    }

    var change: Change {
        switch self {
        case .role(let role, nil): Change(.create, "create the PostgreSQL user \(role.name)")
        case .role(let role, let present?) where role.groups == present.groups && present.mayLogIn:
            Change(.change, "update the connection limit of the PostgreSQL user \(role.name)")
        case .role(let role, _): Change(.change, "update the rights of the PostgreSQL user \(role.name)")
        case .database(let name, _, nil): Change(.create, "create the PostgreSQL database \(name)")
        case .database(let name, let wanted, let present?):
            Change(.change, "update the PostgreSQL database \(name)", details: present.differences(from: wanted))
        case .addExtension(let name, let database): Change(.create, "add the extension \(name) to \(database)")
        case .updateExtension(let name, let database): Change(.change, "update the extension \(name) in \(database)")
        }
    }
}

extension PostgresContents.Database {
    fileprivate func differences(from wanted: PostgresCluster.Database) -> [String] {
        let allowed = (wanted.writers + wanted.readers).sorted()
        var reasons = allowed.filter { !clients.contains($0) }.map { "\($0) gets access" }
        reasons += clients.filter { !allowed.contains($0) }.map { "\($0.visible) loses access" }
        if reasons.isEmpty, writers != wanted.writers { reasons.append("other users may write") }
        if owner != wanted.owner { reasons.append("owner \(owner.visible) → \(wanted.owner)") }
        if !allowsConnections { reasons.append("it refuses connections") }
        return reasons
    }
}
