import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

/// Queries the other agents for fencing decisions.
struct Neighbours: Sendable {
    let settings: AgentSettings
    let docker: Docker.Client
    let peers: Peers
    let suspects: Suspects
    /// The timeout for Docker requests, in seconds.
    var timeoutSeconds: Double = 1.2

    func ask(_ host: String, toYield volume: String) async -> Handover.ReleaseResult {
        guard let peer = peers.all.first(where: { $0.name == host }), !suspects.current.contains(peer.address) else {
            return .silent
        }
        return (try? await peers.ask(peer, FenceAPI.yield, YieldRequest(volume: volume)).get().answer) ?? .silent
    }

    /// Decides whether a host that has just failed to respond is really down. A Swarm manager with a quorum uses the
    /// node's state. The other agents are queried only if that is inconclusive.
    func judge(_ host: String) async -> Absence {
        if suspects.lost.value.contains(host), missed.gone?.contains(host) == true { return .gone }
        var own = await seen()
        own.silent.insert(host)
        let alone = Absence.judge(host, own: own, others: [], hosts: peers.all.count + 1)
        guard alone == .unclear else { return alone }
        let answers =
            await answering.ask(FenceAPI.neighbourhood)
        let others = answers.filter { $0.peer.name != host }.compactMap { $0.value }
        return Absence.judge(host, own: own, others: others, hosts: peers.all.count + 1)
    }

    /// Whether a task still runs on the host although Swarm has told it to stop. Only a manager can rule that out.
    func mayBeStoppingTask(on host: String) async -> Bool {
        let tasks: [Docker.Task]? = await answer(within: timeoutSeconds) {
            let ids: [String] = try await docker.nodes().filter { $0.name == host }.map(\.id)
            return try await docker.tasks(filters: ["node": ids])
        }
        return tasks?.contains { $0.status?.state == .running && $0.desiredState != .running } ?? true
    }

    /// The peers that are believed to be responsive. Querying only these avoids waiting for a timeout.
    var answering: Peers { peers.without(suspects.current) }

    /// This host's view of its peers, including their Swarm node states, as it is reported to other agents.
    func seen() async -> PeerReachability { PeerReachability(silent: silent, states: await states()) }

    /// The peers that this host cannot reach. It omits the Swarm node states, so it never waits for Docker.
    var missed: PeerReachability {
        PeerReachability(
            silent: silent,
            gone: Set(peers.all.filter { suspects.gone.value.contains($0.address) }.map(\.name)),
            wasCutOff: suspects.wasCutOff.value
        )
    }

    var silent: Set<String> {
        let addresses = suspects.current
        return Set(peers.all.filter { addresses.contains($0.address) }.map(\.name))
    }

    /// The number of times that each peer has responded again after being silent.
    var returns: [String: Int] { peers.all.reduce(into: [:]) { $0[$1.name] = suspects.returns(of: $1.address) } }

    /// Returns each host's Swarm node state, or nil unless this host is a manager with a quorum.
    private func states() async -> [String: Docker.NodeState]? {
        let nodes = await answer(within: timeoutSeconds) { try await docker.nodes() }
        guard let all = nodes?.map({ $0.status(settings) }), all.contains(where: \.leader) else { return nil }
        let names = Dictionary(peers.all.map { ($0.address, $0.name) }) { first, _ in first }
        // A host that rejoined the Swarm is listed twice. Prefer the entry that is ready.
        return Dictionary(all.map { (names[$0.address] ?? $0.name, $0.state) }) { $0 == .ready ? $0 : $1 }
    }
}
