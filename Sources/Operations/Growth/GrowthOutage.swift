import AgentAPI
import Estate
import Planning
import Platform
import Systems

/// Shows the maintenance page during a growth's outage, and opens each site when it works again.
struct GrowthOutage: Sendable {
    /// The author of the notices. It tells them from those of an operator, which stay.
    private static let author = "the growth of the estate"
    private static let message = "This site is being moved, and will be back in a moment."

    let work: GrowthWork
    let hosts: any HostAccess

    private var agents: [String] { work.record.formerHosts }

    private func status() async throws -> EstateStatus {
        try await hosts.ask(StatusAPI.estate.query("pages", true), of: agents, within: 15)
    }

    private func notices() async throws -> [MaintenanceNotice] {
        try await hosts.ask(MaintenanceAPI.notices, of: agents)
    }

    /// Records which sites work, and closes them.
    ///
    /// - Parameter stacks: the stacks that will be down, or nil for all.
    func begin(for stacks: [String]? = nil) async throws {
        let status = try await status()
        let affected: [ServiceStatus] = status.services.filter { stacks?.contains($0.stack) ?? true }
        let services: [String] = affected.map(\.name)
        let routes: [RouteStatus] = status.routes.filter { $0.relayedPort == nil && services.contains($0.service) }
        try await work.change(on: hosts) { record in
            for route in routes where route.upstreams > 0 && route.works != false {
                record.sites[route.host] = route.works == true
            }
            let whole: [String] = affected.filter { $0.running >= max(1, $0.desired) && $0.outcome == nil }.map(\.name)
            record.services = (record.services + whole).unique
        }
        // Ending a notice also ends those for the paths below it.
        let kept: [MaintenanceNotice] = try await notices().filter { $0.who != Self.author }
        let names: [String] = routes.map(\.host).filter { route in
            !kept.contains { $0.covers(route) || MaintenanceNotice.scope(route, covers: $0.route) }
        }
        try await set(Self.message, on: names)
    }

    /// Waits until the recorded sites and services work, and opens all sites.
    ///
    /// - Returns: those that do not work.
    func end() async throws -> [String] {
        var down: [String] = work.record.sites.keys.sorted() + work.record.services
        try await work.time.poll(
            within: work.timeout,
            every: .milliseconds(500),
            telling: { work.say("waiting for \($0)") }
        ) {
            () -> PollResult<Void> in
            guard !down.isEmpty, !work.isStopping else { return .done(()) }
            let back: [String] = (try? await status()).map(working)?.filter(down.contains) ?? []
            down.removeAll(where: back.contains)
            guard !down.isEmpty else { return .done(()) }
            if !back.isEmpty { try? await open(except: down) }
            let names: String = down.count > 3 ? "\(down.count) sites and services" : down.joined(separator: ", ")
            return .waiting(names, isMoving: !back.isEmpty)
        } late: { _ in
        }
        try await open(except: [])
        try await work.change(on: hosts) { ($0.sites, $0.services) = ([:], []) }
        return down
    }

    /// Throws unless everything works again.
    func end(after cause: String) async throws {
        let down: [String] = try await end()
        guard down.isEmpty else { throw Self.failure(of: down, after: cause) }
    }

    static func failure(of names: [String], after cause: String) -> Failure {
        Failure(
            .failed,
            "\(names.joined(separator: ", ")) worked before \(cause), but \(names.count == 1 ? "does" : "do") not now",
            next: "see `trivet status` and `trivet logs`, then run `trivet apply` again"
        )
    }

    /// A page that was not seen to work before only has to be served again.
    private func working(in status: EstateStatus) -> [String] {
        let routes = status.routes.filter { route in
            route.works == true || (work.record.sites[route.host] == false && route.upstreams > 0)
        }
        // A service that has ended by itself needs no task.
        let services = status.services.filter { $0.running >= $0.desired && $0.hold == nil }
        return routes.map(\.host) + services.map(\.name)
    }

    /// The routes of one name open together, because a notice covers the paths below it.
    private func open(except down: [String]) async throws {
        let names = Set(down.map { RouteKey($0).name })
        let all: [MaintenanceNotice] = try await notices()
        let own: [String] = all.filter { $0.who == Self.author }.map(\.route)
        try await set(nil, on: own.filter { !names.contains(RouteKey($0).name) })
    }

    /// A host that misses the change gets it from its peers.
    private func set(_ message: String?, on routes: [String]) async throws {
        guard !routes.isEmpty else { return }
        let request = MaintenanceRequest(routes: routes, message: message, who: Self.author)
        if let refusal = try await hosts.ask(MaintenanceAPI.change, request, of: agents, within: 20).refusal {
            throw refusal
        }
    }
}
