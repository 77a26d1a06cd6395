import EngineTypes

import Planning
import Systems

/// Finds out whether the tasks behind routes have begun to listen. Without a health check, Swarm calls a task running
/// as soon as its process has started.
struct RoutePorts: Sendable {
    let table: RoutingTable
    private let check: UpstreamCheck
    private let network: any Network

    init(_ table: RoutingTable, over network: any Network, check: UpstreamCheck = UpstreamCheck()) {
        self.table = table
        self.network = network
        self.check = check
    }

    /// Returns the routes of these services on which their running tasks do not accept connections yet.
    func closed(of services: [Docker.Service], tasks: [Docker.Task]) async -> [String] {
        var closed: [String] = []
        for service in services {
            let serving: [String] = tasks.filter { $0.service == service.id && $0.isServing }.map(\.id)
            let awaited: [String] = serving.filter { service.provenTasks?.contains($0) != true }
            for route in service.routeHosts where await !isOpen(route, on: awaited, serving: serving) {
                closed.append(route)
            }
        }
        return closed
    }

    /// Whether one of the tasks accepts a connection and none refuses it. A task on a lost host does neither.
    private func isOpen(_ name: String, on tasks: [String], serving: [String]) async -> Bool {
        guard let route = table.routes.first(where: { $0.host == name }) else { return false }
        // The table may still list the tasks of the other release, which would respond in place of the new ones.
        guard route.upstreams.allSatisfy({ serving.contains($0.task) }) else { return false }
        var results: [UpstreamCheck.ProbeResult] = []
        for upstream in route.upstreams + (route.candidates ?? []) where tasks.contains(upstream.task) {
            let address: String = check.address(of: upstream)
            results.append(await network.probe(address, port: upstream.port, within: .milliseconds(1500)))
        }
        return results.contains(.connection) && !results.contains(.refusal)
    }
}
