import AsyncHTTPClient
import Engines
import Hosts
import Hummingbird
import Logging
import Planning
import ServiceLifecycle
import Systems

/// One system's part of the agent: what runs, what it answers, and how it is. The agent is the sum of its parts.
protocol AgentPart: Sendable {
    var system: SystemName { get }
    var services: [any Service] { get }
    /// Paths of POST requests that agents send each other; all others are taken on the root-only socket alone.
    var peerOrders: Set<String> { get }
    func addRoutes(to router: Router<BasicRequestContext>)
    /// The same, for a part that takes fewer orders from peers than from root.
    func addRoutes(to router: Router<BasicRequestContext>, isForPeers: Bool)
    /// What the console's process may ask, which reads strangers' bytes.
    func addConsoleRoutes(to router: Router<BasicRequestContext>)
    /// Nil while there is nothing to say.
    func health() async -> SystemHealth?
    func metrics(_ page: inout MetricsPage) async
}

extension AgentPart {
    var services: [any Service] { [] }
    var peerOrders: Set<String> { [] }
    func addRoutes(to router: Router<BasicRequestContext>) {}
    func addRoutes(to router: Router<BasicRequestContext>, isForPeers: Bool) { addRoutes(to: router) }
    func addConsoleRoutes(to router: Router<BasicRequestContext>) {}
    func health() async -> SystemHealth? { nil }
    func metrics(_ page: inout MetricsPage) async {}
}

extension AgentPart {
    /// Of one that is late it is noted that nothing is known.
    func health(within seconds: Double, of host: String) async -> SystemHealth? {
        let late = SystemHealth(notes: ["\(host) is busy, and did not say in time how its \(system) is"])
        return await answer(within: seconds) { await health() } ?? late
    }
}

/// Nil for an answer that is late.
func answer<Value: Sendable>(
    within seconds: Double,
    _ question: @escaping @Sendable () async throws -> Value
) async -> Value? {
    try? await withDeadline(seconds: seconds, question) { Failure(.timeout, "no answer in time") }
}

/// What parts are made of.
struct AgentContext: Sendable {
    let settings: AgentSettings
    let paths: AgentPaths
    let http: HTTPClient
    let docker: Docker.Client
    let peers: Peers
    let journal: Journal
    let suspects: Suspects
    let table: TableKeeper
    let logger: Logger

    var leader: LeaderTask { LeaderTask(logger: logger) { await table.isLeader(settings.address) } }
}
