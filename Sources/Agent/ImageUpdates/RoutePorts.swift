import EngineTypes
import NIOCore
import Systems

/// Finds out whether services without a health check have begun to listen on their routes' ports.
struct RoutePorts: Sendable {
    let table: RoutingTable
    private let check: UpstreamCheck

    init(_ table: RoutingTable?, check: UpstreamCheck = UpstreamCheck(deadline: .milliseconds(1500))) {
        self.table = table ?? RoutingTable()
        self.check = check
    }

    /// Returns the routes on which the running tasks of these services do not accept connections yet.
    func closed(of services: [Docker.Service], tasks: [Docker.Task]) async -> [String] {
        var closed: [String] = []
        for service in services where !service.hasHealthCommand {
            let serving: [String] = tasks.filter { $0.service == service.id && $0.isServing }.map(\.id)
            guard !serving.isEmpty else { continue }
            for route in service.routeHosts where await !isOpen(route, on: serving) { closed.append(route) }
        }
        return closed
    }

    /// Whether one of the tasks accepts a connection and none refuses it. A task on a lost host does neither.
    private func isOpen(_ route: String, on tasks: [String]) async -> Bool {
        let upstreams: [RoutingTable.Upstream] = table.routes.first { $0.host == route }?.upstreams ?? []
        var results: [UpstreamCheck.ProbeResult] = []
        // The table may still list the tasks of the other image.
        for upstream in upstreams where tasks.contains(upstream.task) {
            results.append(await check.probe(upstream))
        }
        return results.contains(.connection) && !results.contains(.refusal)
    }
}
