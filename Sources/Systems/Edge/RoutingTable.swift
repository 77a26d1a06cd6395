import Escaping
package import Estate

/// Maps routes to the tasks that currently serve them. The table does not depend on the order of its inputs.
package struct RoutingTable: Sendable, Equatable, Codable {
    package struct Upstream: Sendable, Hashable, Codable {
        package var address: String
        package var port: Int
        package var task: String
        package var container: String?
        package var node: String
        /// The time at which the task started running, in seconds since 1970.
        package var since: Int?
    }

    package struct Route: Sendable, Equatable, Codable {
        /// The route as `name` or `name/path`.
        package var host: String
        package var stack: String
        package var service: String
        /// The service's metrics path, if it is served on the route's port and differs from `/metrics`.
        package var metrics: String?
        /// Whether the service is paused, in which case requests should not wait for a task.
        package var isPaused: Bool?
        package var upstreams: [Upstream]
        /// The tasks that get all visitors while a release checks the service's first new replica.
        package var provenTasks: [String]?
        /// The new tasks that get no visitors meanwhile.
        package var candidates: [Upstream]?

        package var key: RouteKey { RouteKey(host) }
    }

    static let metrics = "/metrics"

    /// The routes, sorted by host name. They include the private ports, with names such as `10.77.255.1:2222`.
    package var routes: [Route]
    // The tables of older agents lack these two fields.
    private var edgeRules: EdgeRules?
    private var revision: Int?

    package init(routes: [Route] = []) { self.routes = routes }

    package var rules: EdgeRules {
        get { edgeRules ?? EdgeRules() }
        set { edgeRules = newValue == EdgeRules() ? nil : newValue }
    }

    /// The number of the ``StoredRules`` from which `rules` comes.
    package var rulesNumber: Int { revision ?? 0 }

    /// The routes that lead to no service: redirects and outside targets.
    package var edgeRoutes: [String] {
        let own: [String] = rules.routes.filter { !$0.value.needsService }.map(\.key)
        return own.sorted()
    }

    /// All routes that Caddy serves.
    package var keys: [RouteKey] { withoutRelayedPorts.routes.map(\.key) + edgeRoutes.map { RouteKey($0) } }

    /// Returns the table with rules, which must have been read after the services.
    package func applying(_ stored: StoredRules.Revision) -> RoutingTable {
        var table = self
        table.rules = stored.content.effectiveRules(for: routes)
        table.revision = stored.number == 0 ? nil : stored.number
        return table
    }

    /// Returns this table's routes and rules with the tasks of another table, whose rules are unknown or outdated.
    package func withTasks(of fresh: RoutingTable) -> RoutingTable {
        var byKey: [String: Route] = [:]
        for route in fresh.routes { byKey[route.host] = route }
        var table = self
        for (index, known) in routes.enumerated() {
            if let route = byKey[known.host], route.service == known.service {
                table.routes[index] = route
            } else {
                table.routes[index].upstreams = []
            }
        }
        return table
    }

    /// Returns a peer's table, or only its tasks if the peer has older rules.
    package func following(_ peer: RoutingTable) -> RoutingTable {
        peer.rulesNumber < rulesNumber ? withTasks(of: peer) : peer
    }

    package static func compute(from view: SwarmView) -> RoutingTable {
        let ready = Dictionary(view.nodes.filter(\.ready).map { ($0.id, $0) }) { first, _ in first }
        let tasks = Dictionary(grouping: view.tasks.filter { $0.isRunning && $0.isWanted }, by: \.service)
        var routes: [String: Route] = [:]
        // If two services claim the same route, the first by name wins, so that all hosts agree.
        for service in view.services.sorted(by: { $0.name < $1.name }) {
            for label in service.routes where routes[label.host] == nil {
                let upstreams = (tasks[service.id] ?? []).compactMap { upstream($0, port: label.port, nodes: ready) }
                routes[label.host] = Route(
                    host: label.host,
                    stack: service.stack,
                    service: service.name,
                    metrics: service.metrics.flatMap { $0.port == label.port ? path(of: $0) : nil },
                    isPaused: service.isPaused,
                    upstreams: upstreams.sorted(by: before),
                    provenTasks: service.provenTasks
                )
            }
        }
        return RoutingTable(routes: routes.values.sorted { $0.host < $1.host })
    }

    /// The table with only the HTTP routes, which Caddy serves.
    package var withoutRelayedPorts: RoutingTable {
        var table = self
        table.routes.removeAll { RelayedPort.number(inRouteName: $0.key.name) != nil }
        return table
    }

    /// Returns the table without the given stopping tasks, identified by task ID or container ID.
    package func without(_ gone: Set<String>) -> RoutingTable {
        guard !gone.isEmpty else { return self }
        var table = self
        for index in table.routes.indices {
            table.routes[index].upstreams.removeAll { upstream in
                gone.contains(upstream.task) || upstream.container.map(gone.contains) == true
            }
        }
        return table
    }

    /// Returns the table with only those tasks whose published ports have been confirmed by their own hosts.
    package func confirmed(by ports: [String: [SwarmView.Task.Port]]) -> RoutingTable {
        var table = self
        for index in table.routes.indices {
            table.routes[index].upstreams.removeAll { upstream in
                ports[upstream.task]?.contains { $0.published == upstream.port } != true
            }
        }
        return table
    }

    /// Returns the table without the tasks on hosts that may be down, unless a route has no other tasks.
    package func avoiding(_ addresses: Set<String>) -> RoutingTable {
        guard !addresses.isEmpty else { return self }
        var table = self
        for index in table.routes.indices {
            let others = table.routes[index].upstreams.filter { !addresses.contains($0.address) }
            if !others.isEmpty { table.routes[index].upstreams = others }
        }
        return table
    }

    /// Returns the table without the tasks that a release has not checked yet, unless a route has no other tasks.
    package var preferringProvenTasks: RoutingTable {
        var table = self
        for (index, route) in routes.enumerated() {
            guard let proven = route.provenTasks else { continue }
            let waiting: [Upstream] = (route.candidates ?? []).filter { !route.upstreams.contains($0) }
            let all: [Upstream] = route.upstreams + waiting
            let serving: [Upstream] = all.filter { proven.contains($0.task) }
            table.routes[index].upstreams = serving.isEmpty ? all : serving
            table.routes[index].candidates = all.filter { !proven.contains($0.task) }
        }
        return table
    }

    package var statuses: [RouteStatus] {
        routes.map { route in
            RouteStatus(
                host: route.host,
                service: route.service,
                upstreams: route.upstreams.count,
                problem: route.upstreams.isEmpty ? "\(route.service) has no healthy task" : nil
            )
        }
    }

    /// Returns the metrics path to hide, without query or trailing slash. Returns nil for `/`, which must stay visible,
    /// and for `/metrics`, which is always hidden.
    private static func path(of label: MetricsLabel) -> String? {
        var path = label.path.bytes(before: "?")
        while path.hasByteSuffix("/") { path.unicodeScalars.removeLast() }
        return path.isEmpty || path == metrics ? nil : path
    }

    private static func upstream(_ task: SwarmView.Task, port: Int, nodes: [String: SwarmView.Node]) -> Upstream? {
        guard let node = nodes[task.node],
            let published = task.ports.first(where: { $0.isHostMode && $0.target == port && $0.published > 0 })
        else { return nil }
        return Upstream(
            address: node.address,
            port: published.published,
            task: task.id,
            container: task.container,
            node: node.name,
            since: task.since
        )
    }

    private static func before(_ left: Upstream, _ right: Upstream) -> Bool {
        (left.address, left.port, left.task) < (right.address, right.port, right.task)
    }
}
