package import FoundationEssentials
package import Systems

/// The whole estate, as one agent sees it.
package struct EstateStatus: Sendable, Equatable, Codable {
    package var estate: String
    package var at: Date
    /// In the order of their names.
    package var hosts: [HostStatus]
    package var services: [ServiceStatus]
    package var routes: [RouteStatus]
    /// How the files are kept; nil where no agent knows of any.
    package var storage: StorageStatus?
    /// How the databases are; nil in an estate without any.
    package var database: DatabaseStatus?
    package var verdict: Verdict
    /// Whether its agent may be cut off from the others, who then know better.
    package var isPartial: Bool

    package init(
        estate: String,
        at: Date,
        hosts: [HostStatus],
        services: [ServiceStatus],
        routes: [RouteStatus],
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
        self.storage = storage
        self.database = database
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
    /// Of several hosts' views the one that sees most: one that is cut off answers too, and knows the least.
    package static func best(of views: [EstateStatus]) -> EstateStatus? {
        func sight(_ view: EstateStatus) -> (Int, Int) {
            (Quorum(hosts: view.hosts).isLost ? 0 : 1, view.hosts.count(where: \.answered))
        }
        return views.reduce(nil as EstateStatus?) { best, next in
            guard let best else { return next }
            return sight(next) > sight(best) ? next : best
        }
    }
}
