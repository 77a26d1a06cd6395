import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems

/// What the fence asks the other agents.
struct Neighbours: Sendable {
    let settings: AgentSettings
    let docker: Docker.Client
    let peers: Peers
    let suspects: Suspects
    /// Seconds for Docker's answer.
    var patience: Double = 1.2

    func ask(_ host: String, toYield volume: String) async -> Handover.Answer {
        guard let peer = peers.all.first(where: { $0.name == host }), !suspects.current.contains(peer.address) else {
            return .silent
        }
        return (try? await peers.ask(peer, FenceAPI.yield, YieldRequest(volume: volume)).get().answer) ?? .silent
    }

    /// Asked only of a host that did not answer just now, so that this host itself misses it. A manager with a quorum
    /// knows what the Swarm says; only where that is nothing the others are asked.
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

    /// Those that are worth asking: nobody waits for a host that is known to be silent.
    var answering: Peers { peers.without(suspects.current) }

    /// As this host tells others.
    func seen() async -> Neighbourhood { Neighbourhood(silent: silent, states: await states()) }

    /// The same without the Swarm's word, and so at once.
    var missed: Neighbourhood {
        Neighbourhood(
            silent: silent,
            gone: Set(peers.all.filter { suspects.gone.value.contains($0.address) }.map(\.name))
        )
    }

    var silent: Set<String> {
        let addresses = suspects.current
        return Set(peers.all.filter { addresses.contains($0.address) }.map(\.name))
    }

    /// Only a manager with a quorum says anything.
    private func states() async -> [String: Docker.NodeState]? {
        let nodes = await answer(within: patience) { try await docker.nodes() }
        guard let all = nodes?.map({ $0.status(settings) }), all.contains(where: \.leader) else { return nil }
        let names = Dictionary(peers.all.map { ($0.address, $0.name) }) { first, _ in first }
        // A host that joined again is there twice: the better word counts.
        return Dictionary(all.map { (names[$0.address] ?? $0.name, $0.state) }) { $0 == .ready ? $0 : $1 }
    }
}
