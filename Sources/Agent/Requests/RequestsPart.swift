import AgentAPI
import Estate
import Hosts
import Hummingbird
import Planning
import Systems

/// The part of the agent that serves searches of visitors' requests, and publishes the recorder's counters.
struct RequestsPart: AgentPart {
    private typealias Outcome = (host: String, result: Result<RequestReport, Peers.Failure>)

    let system = SystemName("requests")
    let peerPostPaths: Set<String> = [RequestsAPI.host.path]
    let context: AgentContext
    /// Lets one search run at a time, which limits their memory.
    private let searches = KeyedLock()

    init(_ context: AgentContext) { self.context = context }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(RequestsAPI.host) { call in try await searchHere(call.body()) }
        router.serve(RequestsAPI.estate) { call in try await searchEverywhere(call.body()) }
    }

    func metrics(_ page: inout MetricsPage) async {
        guard let table = await context.table.current() else { return }
        let state: RequestRecorder.State? = try? HostFile.asOwner(of: HostFile.parent(of: RequestLog.stateFile)) {
            RequestRecorder.State.read(RequestLog.stateFile)
        }
        let routes = Set<String>(table.keys.map(\.description))
        RouteCounters.write(state?.counters ?? [:], of: routes.sorted(), to: &page)
    }

    private func searchHere(_ query: RequestQuery) async throws -> RequestReport {
        try await searches.take("archive") { try await RequestSearch.inChildProcess(query) }
    }

    private func searchEverywhere(_ query: RequestQuery) async -> RequestReport {
        await withTaskGroup(of: Outcome.self) { group in
            group.addTask { await ownOutcome(of: query) }
            for peer in context.peers.all { group.addTask { await outcome(of: query, on: peer) } }
            var all = RequestReport()
            for await one in group {
                switch one.result {
                case .success(let report): all.add(report, from: one.host, limit: query.limit ?? 0)
                case .failure(let failure): all.missing[one.host] = failure.description
                }
            }
            return all
        }
    }

    private func ownOutcome(of query: RequestQuery) async -> Outcome {
        do {
            let report = try await searchHere(query)
            return (context.settings.host, .success(report))
        } catch {
            return (context.settings.host, .failure(Peers.Failure(description: "\(error)")))
        }
    }

    private func outcome(of query: RequestQuery, on peer: Peers.Peer) async -> Outcome {
        // A search may take long, so its timeout is too late for noticing a host that is down.
        if await context.peers.isGone(peer) {
            return (peer.name, .failure(Peers.Failure(description: "its agent cannot be reached")))
        }
        let timeout = Duration.seconds(RequestsAPI.searchSeconds + 10)
        let result = await context.peers.ask(peer, RequestsAPI.host, query, within: timeout)
        return (peer.name, result)
    }
}
