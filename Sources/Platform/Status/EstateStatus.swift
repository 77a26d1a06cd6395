package import FoundationEssentials
package import Systems

/// The status of the whole estate, as seen by one agent.
package struct EstateStatus: Sendable, Equatable, Codable {
    package var estate: String
    package var at: Date
    /// The hosts, sorted by name.
    package var hosts: [HostStatus]
    package var services: [ServiceStatus]
    package var routes: [RouteStatus]
    /// The redirects and outside targets. They are absent if there are none, or if the agent is too old.
    package var edgeRoutes: [EdgeRouteStatus]?
    /// The status of volume storage, or nil if no agent reports any.
    package var storage: StorageStatus?
    /// The status of the database cluster, or nil if the estate has none.
    package var database: DatabaseStatus?
    /// The status of PostgreSQL, or nil if the estate does not use it.
    package var postgres: PostgresStatus?
    /// The room for more containers, or nil if no host has reported its memory.
    package var spareMemory: SpareMemory?
    package var verdict: Verdict
    /// Whether the reporting agent may be isolated, so that other hosts may have a more complete status.
    package var isPartial: Bool

    package init(
        estate: String,
        at: Date,
        hosts: [HostStatus],
        services: [ServiceStatus],
        routes: [RouteStatus],
        edgeRoutes: [EdgeRouteStatus] = [],
        storage: StorageStatus? = nil,
        database: DatabaseStatus? = nil,
        servicesProblem: String? = nil
    ) {
        self.estate = estate
        self.at = at
        self.hosts = hosts
        self.services = services
        if let images = hosts.lazy.compactMap(\.images).first {
            for index in services.indices { self.services[index].images = images[services[index].name] }
        }
        self.routes = routes
        self.edgeRoutes = edgeRoutes.isEmpty ? nil : edgeRoutes
        self.storage = storage
        self.database = database
        postgres = PostgresStatus(hosts)
        spareMemory = SpareMemory(hosts)
        isPartial =
            hosts.count > 1 && (Quorum(hosts: hosts).isLost || hosts.count(where: \.answered) * 2 <= hosts.count)
        verdict = Verdict.judge(
            hosts: hosts,
            services: services,
            routes: routes,
            storage: storage,
            database: database,
            servicesProblem: servicesProblem
        )
    }
}

extension EstateStatus {
    /// The routes to services, followed by the redirects and outside targets.
    package var allRouteNames: [String] {
        let others: [String] = edgeRoutes?.map(\.host) ?? []
        return routes.map(\.host) + others
    }

    /// Whether the problems may end by themselves, because all hosts respond and one has just booted.
    package var isBooting: Bool { verdict.consequences != nil && hosts.allSatisfy(\.answered) }

    /// Picks the most complete of several hosts' status reports, because a host that is cut off from the others reports
    /// only part of the estate.
    package static func best(of views: [EstateStatus]) -> EstateStatus? {
        func sight(_ view: EstateStatus) -> (Int, Int) {
            (Quorum(hosts: view.hosts).isLost ? 0 : 1, view.hosts.count(where: \.answered))
        }
        return views.max { sight($0) < sight($1) }
    }
}

extension PostgresStatus {
    init?(_ hosts: [HostStatus]) {
        self.init(hosts.reduce(into: [String: HostPostgres]()) { $0[$1.name] = $1.postgres })
    }
}
