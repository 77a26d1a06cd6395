import Escaping
package import Estate
package import Systems

/// The facts from the estate file that a rehearsal needs on the host. It contains no secrets.
package struct RehearsalPlan: Sendable, Equatable, Codable {
    /// The routes that lead to the stack's services, with the guards that they inherit. Wildcards are left out.
    package var routes: [Route] = []
    /// The address at which containers expect the database.
    package var serviceAddress = Network().service
    package var accounts: [StackDatabases.Account] = []

    package init() {}

    package init(of app: String, in estate: Estate) {
        let rules = estate.edgeRules
        for var route in estate.stack(named: app)?.routes ?? [] where !route.key.isWildcard {
            route.options = rules.options(of: route.key.description)
            if route.options.needsService { routes.append(route) }
        }
        serviceAddress = estate.network.service
        accounts = (estate.database?.allUsers ?? []).map(StackDatabases.Account.init)
    }

    /// Expects only that the public front pages respond without a server error.
    package var minimalExpectations: [PageExpectation] {
        let pages = routes.map { PageRequest(host: $0.hostName, path: $0.path + "/", source: .frontPage) }
        return pages.filter { !isGuarded($0) }.map { PageExpectation($0, allowed: []) }
    }

    package func route(for request: PageRequest) -> Route? {
        let key = RouteKey.receiving(host: request.host, path: request.path, among: routes.map(\.key))
        return routes.first { $0.key == key }
    }

    /// Whether the edge demands a login or an allowed address before the request reaches the application.
    package func isGuarded(_ request: PageRequest) -> Bool {
        guard let options = route(for: request)?.options, options.isGuarded else { return false }
        return options.allow != nil
            || !(options.openPaths ?? []).contains { OpenPath($0).covers(request.path) }
    }
}
