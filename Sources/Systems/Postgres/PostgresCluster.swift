package import Estate
import FoundationEssentials

/// The members and databases that the estate file asks for. Every host has a copy, for its agent and its backup jobs.
package struct PostgresCluster: Sendable, Equatable, Codable {
    package typealias Member = DatabaseCluster.Member

    /// Everything about a database that is not in its dump.
    package struct Database: Sendable, Equatable, Codable {
        package var owner: String
        /// The other users who act as its owner, sorted.
        package var writers: [String] = []
        package var readers: [String] = []
        package var extensions: [String] = []

        package init(owner: String) { self.owner = owner }
    }

    /// The members in the order of the estate file.
    package var members: [Member]
    package var databases: [String: Database] = [:]

    package init(members: [Member]) { self.members = members }

    package init(_ spec: PostgresSpec, in estate: Estate) {
        members = estate.postgresMembers.map { Member(host: $0.name, address: $0.address) }
        databases = spec.databases.reduce(into: [:]) { all, written in
            var database = Database(owner: written.owner.name)
            database.writers = spec.users.filter { $0.writes.contains(written.name) }.map(\.name)
            database.readers = spec.users.filter { $0.reads.contains(written.name) }.map(\.name)
            database.extensions = written.extensions
            all[written.name] = database
        }
    }

    package init?(text: String) {
        guard let cluster = try? JSONDecoder().decode(Self.self, from: Data(text.utf8)) else { return nil }
        self = cluster
    }

    package var hosts: [String] { members.map(\.host) }
    package var users: [String] { Set(databases.values.flatMap { [$0.owner] + $0.readers + $0.writers }).sorted() }
    package var isReplicated: Bool { members.count > 1 }

    package func address(of host: String) -> String? { members.first { $0.host == host }?.address }

    var text: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        return encoder.text(self) + "\n"
    }
}
