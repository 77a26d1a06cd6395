import AgentAPI
import Engines
import Hummingbird
import Planning
import Platform
import Systems

/// The part of the agent that searches containers' logs on all hosts.
struct LogSearchPart: AgentPart {
    let system = SystemName("logs")
    private let context: AgentContext
    private let searcher: LogSearcher

    init(_ context: AgentContext) {
        self.context = context
        searcher = LogSearcher(host: context.settings.host)
    }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(LogSearchAPI.search) { call in
            let search = LogSearchAPI.read { call.query($0) }
            if let fault = search.fault { return LogSearchResult(fault: fault) }
            if call.query("local") == "true" { return await searchHere(search) }
            return await searchEverywhere(search)
        }
    }

    func addConsoleRoutes(to router: Router<BasicRequestContext>) { addRoutes(to: router) }

    private func searchEverywhere(_ search: LogSearch) async -> LogSearchResult {
        await withTaskGroup(of: LogSearchResult.self) { group in
            group.addTask { await searchHere(search) }
            for peer in context.peers.all { group.addTask { await ask(peer, for: search) } }
            var all = LogSearchResult()
            for await part in group { all.merge(part, limit: search.limit) }
            return all
        }
    }

    private func searchHere(_ search: LogSearch) async -> LogSearchResult {
        let host = context.settings.host
        do {
            let containers: [ContainerStatus] = try await context.docker.containers().map { $0.status(host: host) }
            return try await searcher.search(search, in: containers)
        } catch {
            return Self.missing(host, because: "\(error)")
        }
    }

    private func ask(_ peer: Peers.Peer, for search: LogSearch) async -> LogSearchResult {
        if await context.peers.isGone(peer) { return Self.missing(peer.name, because: "it does not respond") }
        let route = LogSearchAPI.request(for: search).query("local", true)
        switch await context.peers.ask(peer, route, NoContent(), within: .seconds(search.seconds + 5)) {
        case .success(let result): return result
        case .failure(let failure): return Self.missing(peer.name, because: failure.description)
        }
    }

    private static func missing(_ host: String, because reason: String) -> LogSearchResult {
        var result = LogSearchResult()
        result.missing[host] = reason
        return result
    }
}
