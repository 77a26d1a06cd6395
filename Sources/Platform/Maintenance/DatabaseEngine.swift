package import Planning
import Systems

/// What reboots and package upgrades need to know about one of the estate's database engines.
package struct DatabaseEngine: Sendable {
    /// The state of the engine's server on one host.
    struct Server {
        var isReady: Bool
        var isWriter: Bool
        /// The work that must end before the server stops, such as "MariaDB on merlin to catch up".
        var awaitedWork: String?
    }

    let name: String
    /// Adapts the data to upgraded packages. It does nothing on a host without the engine.
    package var afterUpgrade: Command?
    /// The path of the request that makes a host's agent hand its server's writes to another host.
    package let leavePath: String
    let server: @Sendable (_ host: String, EstateStatus) -> Server

    package static let all = [mariaDB, postgres]

    private static let mariaDB = DatabaseEngine(
        name: "MariaDB",
        afterUpgrade: DatabaseCommands.upgradeTables,
        leavePath: DatabaseAPI.leave.path
    ) { host, status in
        Server(
            isReady: status.hosts.first { $0.name == host }?.database?.isSynced ?? true,
            isWriter: status.database?.writer == host,
            awaitedWork: status.database?.awaitedWork(beforeStopping: host)
        )
    }

    private static let postgres = DatabaseEngine(name: "PostgreSQL", leavePath: PostgresAPI.leave.path) {
        host,
        status in
        Server(isReady: status.postgres?.isReady(host) ?? true, isWriter: status.postgres?.primary == host)
    }
}

extension EstateStatus {
    /// Returns the parts of a host that are not ready, such as "its agent".
    package func unreadyParts(of host: String) -> [String] {
        guard let own = hosts.first(where: { $0.name == host }), own.answered else { return ["its agent"] }
        let hasStorage: Bool = own.files.map { $0.state == .working } ?? true
        let engines = DatabaseEngine.all.filter { !$0.server(host, self).isReady }
        return (own.docker == nil ? ["its Docker"] : []) + (hasStorage ? [] : ["its shared storage"])
            + engines.map { "its \($0.name)" }
    }

    /// Returns what must end before the host reboots or upgrades its packages: the work of a database, or the time for
    /// which resolvers remember the host's address.
    package func awaitedWork(beforeStopping host: String) -> String? {
        let isVisited = hosts.contains { $0.dns?.visited.contains(host) == true }
        let visitors = isVisited ? "the DNS records of \(host) to expire" : nil
        return DatabaseEngine.all.compactMap { $0.server(host, self).awaitedWork }.first ?? visitors
    }

    func isDatabaseWriter(_ host: String) -> Bool { DatabaseEngine.all.contains { $0.server(host, self).isWriter } }
}

extension HostReboot.Step {
    /// Returns a wait step if this step would stop a database server while it has unfinished work, which `databaseWork`
    /// describes. Otherwise returns this step.
    package func deferred(for databaseWork: String?) -> HostReboot.Step {
        guard let databaseWork, self == .upgrade || self == .reboot else { return self }
        return .wait(databaseWork)
    }
}
