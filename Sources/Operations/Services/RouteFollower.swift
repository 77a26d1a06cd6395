import AgentAPI
package import Planning
import Systems

/// Waits until what was deployed answers at its routes: a program that listens on its container's own address alone runs well, and no
/// visitor reaches it.
package struct RouteFollower: Sendable {
    /// A program may take so long until it listens.
    static let patience = Duration.seconds(15)

    private let host: String
    private let hosts: any HostAccess
    private let time: Stopwatch

    /// - Parameter host: whose agent is asked.
    package init(asking host: String, of hosts: any HostAccess, time: Stopwatch = Stopwatch()) {
        self.host = host
        self.hosts = hosts
        self.time = time
    }

    /// What keeps visitors away from these names; empty where nothing does, or where nobody can tell.
    package func problems(
        at names: Set<String>,
        stopping: @Sendable () -> Bool = { false },
        report: Reporter
    ) async -> [String] {
        var broken: [RouteStatus] = []
        try? await time.poll(within: Self.patience, every: .milliseconds(500), telling: report) {
            broken = await look().filter { names.contains($0.host) && $0.problem != nil }
            guard let first = broken.first, !stopping() else { return .done(()) }
            return .waiting("waiting for \(first.host) to answer")
        } late: { _ in
        }
        return broken.map { "\($0.host): \($0.problem ?? "")" }
    }

    private func look() async -> [RouteStatus] {
        (try? await hosts.ask(EdgeAPI.routes.query("check", true), of: [host], within: 5)) ?? []
    }
}
