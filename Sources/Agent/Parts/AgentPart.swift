import Engines
import Hosts
import Hummingbird
import Logging
import Planning
import ServiceLifecycle
import Systems

/// A component of the agent for one system, such as backups. It provides background services, API routes, a health
/// report and metrics.
protocol AgentPart: Sendable {
    var system: SystemName { get }
    var services: [any Service] { get }
    /// The POST paths that other agents may call. All other POST requests are accepted only on the root-only socket.
    var peerPostPaths: Set<String> { get }
    func addRoutes(to router: Router<BasicRequestContext>)
    /// Adds the part's API routes. Implement this variant to give other agents fewer permissions than the local root
    /// user.
    func addRoutes(to router: Router<BasicRequestContext>, isForPeers: Bool)
    /// Adds the routes that the console process may call. That process handles untrusted input.
    func addConsoleRoutes(to router: Router<BasicRequestContext>)
    /// Returns the system's problems and notes, or nil if there are none.
    func health() async -> SystemHealth?
    func metrics(_ page: inout MetricsPage) async
}

extension AgentPart {
    var services: [any Service] { [] }
    var peerPostPaths: Set<String> { [] }
    func addRoutes(to router: Router<BasicRequestContext>) {}
    func addRoutes(to router: Router<BasicRequestContext>, isForPeers: Bool) { addRoutes(to: router) }
    func addConsoleRoutes(to router: Router<BasicRequestContext>) {}
    func health() async -> SystemHealth? { nil }
    func metrics(_ page: inout MetricsPage) async {}
}

extension AgentPart {
    /// Returns the part's health, or a note that the health check timed out.
    func health(within seconds: Double, of host: String) async -> SystemHealth? {
        let late = SystemHealth(notes: ["\(host) is busy: its \(system) health check timed out"])
        return await answer(within: seconds) { await health() } ?? late
    }
}

/// Runs an operation with a timeout. Returns nil if it throws or times out.
func answer<Value: Sendable>(
    within seconds: Double,
    _ question: @escaping @Sendable () async throws -> Value
) async -> Value? {
    try? await withDeadline(seconds: seconds, question) { Failure(.timeout, "the request timed out") }
}

/// The settings, clients and state that all parts of the agent share.
struct AgentContext: Sendable {
    let settings: AgentSettings
    let paths: AgentPaths
    let http: any Network
    let docker: Docker.Client
    let peers: Peers
    let journal: Journal
    let suspects: Suspects
    let table: RoutingTableController
    let logger: Logger
    /// This host's containers whose health check does not pass. ``HealthChecksPart`` keeps the list current.
    let failingChecks = ObservableValue<[FailingCheck]>([])

    var leader: LeaderTask { LeaderTask(logger: logger) { await table.isLeader(settings.address) } }
    /// A client for this agent's own API.
    var agent: AgentClient { AgentClient(socket: paths.socket, http: http) }
}
