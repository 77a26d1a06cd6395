import AgentAPI
import Estate
import FoundationEssentials
import Planning
import Systems
import Timeouts

/// Replicates the maintenance state among the agents, and keeps this host's pages current.
///
/// Agents only fetch the state from their peers' addresses, so a stolen host certificate alone cannot close a route.
struct PageController: CancellableService {
    let host: String
    let store: PageStore
    let peers: Peers
    let table: @Sendable () async -> RoutingTable?

    func work() async {
        var due = TaskClock.now
        var pause = Duration.zero
        repeat {
            if TaskClock.now >= due, await fetch() { due = TaskClock.now + Duration.seconds(50) }
            await write()
            // A route that is deployed under a closed name needs its page quickly.
            let isIdle = await store.closed.isEmpty
            pause = Duration.seconds(isIdle ? 5 : 1)
        } while (try? await SharedTimer.wait(pause)) != nil
    }

    /// Merges the peers' copies. Returns false if no peer responded.
    @discardableResult
    func fetch() async -> Bool {
        let copies: [MaintenanceState] = await peers.ask(MaintenanceAPI.state).compactMap(\.value)
        for copy in copies { await store.merge(copy) }
        return !copies.isEmpty
    }

    /// Writes the pages, and returns the reason if that is not possible.
    @discardableResult
    func write() async -> String? {
        guard let table = await table() else { return "the agent has not read the routes yet" }
        await store.write(routes: Self.routes(of: table), template: table.rules.page)
        return await store.problem
    }

    /// Carries out a request, and waits until every host has written its pages or has failed.
    func change(_ request: MaintenanceRequest) async -> MaintenanceOutcome {
        await fetch()
        let routes: [String] = await table().map(Self.routes) ?? []
        if let refusal = await store.state.refusal(of: request, among: routes) {
            return MaintenanceOutcome(refusal: refusal)
        }
        await store.apply(request, now: TaskClock.date)
        let wanted = await store.state
        var outcome = MaintenanceOutcome()
        outcome.unconfirmed[host] = await write()
        await withTaskGroup(of: MaintenanceOutcome.self) { group in
            for peer in peers.all { group.addTask { await confirm(wanted, on: peer) } }
            for await part in group {
                outcome.absent += part.absent
                outcome.unconfirmed.merge(part.unconfirmed) { first, _ in first }
            }
        }
        return outcome
    }

    private func confirm(_ wanted: MaintenanceState, on peer: Peers.Peer) async -> MaintenanceOutcome {
        var outcome = MaintenanceOutcome()
        switch await peers.ask(peer, MaintenanceAPI.refresh, NoContent(), within: .seconds(6)) {
        case .success(let served):
            var merged = served
            merged.merge(wanted)
            if merged != served { outcome.unconfirmed[peer.name] = "its agent cannot reach \(host)" }
        case .failure(let failure):
            if await peers.isGone(peer) {
                outcome.absent = [peer.name]
            } else {
                outcome.unconfirmed[peer.name] = failure.description
            }
        }
        return outcome
    }

    private static func routes(of table: RoutingTable) -> [String] {
        table.withoutRelayedPorts.routes.map(\.host) + Array(table.rules.routes.keys)
    }
}
