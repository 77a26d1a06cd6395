package import EngineTypes

/// Whether a host whose agent does not answer is gone, as far as its neighbours can tell.
///
/// This decides when to act, never whether that is safe: a host that is wrongly taken for gone is blocklisted all the same
/// before anybody takes its volumes.
package enum Absence: String, Sendable, Codable {
    /// The Swarm still calls it ready: perhaps only its agent is down.
    case present
    case gone
    /// The Swarm cannot say, and too few agents miss it.
    case unclear
}

/// What one agent sees of the others.
package struct Neighbourhood: Sendable, Equatable, Codable {
    /// Hosts whose agents have stopped answering.
    package var silent: Set<String>
    /// Host → what the Swarm says of it, from a manager with a quorum; nil from others.
    package var states: [String: Docker.NodeState]?
    /// Those of the silent ones whose kernels are silent too; nil from older agents.
    package var gone: Set<String>?

    package init(silent: Set<String>, states: [String: Docker.NodeState]? = nil, gone: Set<String>? = nil) {
        self.gone = gone
        self.silent = silent
        self.states = states
    }
}

extension Neighbourhood {
    /// The estate's own verdict: the host that all others miss, who are a majority. Several at once are more likely a fault of the network,
    /// and are left to Swarm.
    ///
    /// - Parameters:
    ///   - others: what the agents say that this one hears; nil for one that does not answer.
    ///   - known: hosts that were lost before.
    package func lost(others: [Neighbourhood?], hosts: Int, known: Set<String>) -> String? {
        let new = (gone ?? []).subtracting(known)
        guard new.count == 1, let host = new.first, (others.count + 1) * 2 > hosts else { return nil }
        return others.allSatisfy { $0?.gone?.contains(host) == true } ? host : nil
    }
}

extension Absence {
    /// - Parameter own: what this very host sees, which misses the other one itself.
    /// - Parameter hosts: of the whole estate.
    package static func judge(
        _ host: String,
        own: Neighbourhood,
        others: [Neighbourhood],
        hosts: Int
    ) -> Absence {
        let all = [own] + others
        let states = all.compactMap(\.states)
        let said = Set(states.compactMap { $0[host] })
        if said.contains(.ready) { return .present }
        if said.contains(.down) { return .gone }
        // A host that the Swarm does not know runs nothing of the estate's any more.
        if !states.isEmpty, said.isEmpty { return .gone }
        let missing = all.filter { $0.silent.contains(host) }.count
        return missing * 2 > hosts ? .gone : .unclear
    }
}
