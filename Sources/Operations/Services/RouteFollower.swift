import AgentAPI
package import Planning
import Systems

/// Waits until deployed services accept connections on their routes. A program that listens on the wrong address
/// appears healthy to Swarm, but is unreachable.
package struct RouteFollower: Sendable {
    /// How long a program may take to start listening.
    static let timeout = Duration.seconds(15)

    private let host: String
    private let hosts: any HostAccess
    private let time: Stopwatch

    /// Creates a follower that checks the routes through the agent on `host`.
    package init(asking host: String, of hosts: any HostAccess, time: Stopwatch = Stopwatch()) {
        self.host = host
        self.hosts = hosts
        self.time = time
    }

    /// Returns the problems of these routes and relayed ports, or the reason why they are unchecked.
    package func problems(
        at names: Set<String>,
        relayedPorts: Set<Int> = [],
        stopping: @Sendable () -> Bool = { false },
        report: Reporter
    ) async -> [String] {
        guard !names.isEmpty || !relayedPorts.isEmpty else { return [] }
        var broken: [RouteStatus]?
        try? await time.poll(within: Self.timeout, every: .milliseconds(500), telling: report) {
            broken = await look()?.filter { route in
                let isFollowed = route.relayedPort.map { relayedPorts.contains($0) } ?? names.contains(route.host)
                return isFollowed && route.problem != nil
            }
            guard broken?.isEmpty != true, !stopping() else { return .done(()) }
            return .waiting("waiting for \(broken?.first?.host ?? "the agent on \(host)") to respond")
        } late: { _ in
        }
        return broken?.map { "\($0.host): \($0.problem ?? "")" }
            ?? ["the routes are unchecked, because the agent on \(host) does not respond; run `trivet status`"]
    }

    private func look() async -> [RouteStatus]? {
        try? await hosts.ask(EdgeAPI.routes.query("check", true), of: [host], within: 5)
    }
}
