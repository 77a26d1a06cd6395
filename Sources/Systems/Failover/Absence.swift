package import EngineTypes

/// The other hosts' assessment of whether a host with an unresponsive agent is down.
///
/// This decides only when failover starts. Safety does not depend on it, because the host is always blocklisted in Ceph
/// before another host takes over its volumes.
package enum Absence: String, Sendable, Codable {
    /// Swarm still lists the node as ready, so perhaps only its agent is down.
    case present
    case gone
    /// Swarm has no definite state for the node, and too few agents report it as unreachable.
    case unclear
}

/// One agent's view of which other hosts are reachable.
package struct PeerReachability: Sendable, Equatable, Codable {
    /// The hosts whose agents have stopped responding.
    package var silent: Set<String>
    /// The Swarm node state of each host. Only a manager with a quorum reports this.
    package var states: [String: Docker.NodeState]?
    /// The hosts on which neither the agent nor the kernel responds. Older agents omit this field.
    package var gone: Set<String>?
    /// Whether this host has recently been cut off from the majority. Older agents omit this field.
    package var wasCutOff: Bool?

    package init(
        silent: Set<String>,
        states: [String: Docker.NodeState]? = nil,
        gone: Set<String>? = nil,
        wasCutOff: Bool? = nil
    ) {
        self.wasCutOff = wasCutOff
        self.gone = gone
        self.silent = silent
        self.states = states
    }
}

extension PeerReachability {
    /// Returns the host that all remaining agents report as down, provided that they form a majority. Several hosts
    /// failing at once suggest a network problem, and are left to Swarm.
    ///
    /// - Parameters:
    ///   - others: the views of the reachable peers, with nil for a peer that did not respond.
    ///   - known: the hosts that were already declared lost.
    package func lost(others: [PeerReachability?], hosts: Int, known: Set<String>) -> String? {
        let new = (gone ?? []).subtracting(known)
        guard new.count == 1, let host = new.first, (others.count + 1) * 2 > hosts else { return nil }
        return others.allSatisfy { $0?.gone?.contains(host) == true } ? host : nil
    }
}

extension Absence {
    /// Decides whether an unresponsive host is down, from Swarm's node state and the other agents' reports.
    ///
    /// - Parameter own: the view of the local agent, which cannot reach `host`.
    /// - Parameter hosts: the number of hosts in the estate.
    package static func judge(
        _ host: String,
        own: PeerReachability,
        others: [PeerReachability],
        hosts: Int
    ) -> Absence {
        let all = [own] + others
        let states = all.compactMap(\.states)
        let said = Set(states.compactMap { $0[host] })
        if said.contains(.ready) { return .present }
        if said.contains(.down) { return .gone }
        // Treat a host that Swarm does not list as gone, because it no longer runs any of the estate's tasks.
        if !states.isEmpty, said.isEmpty { return .gone }
        let missing = all.filter { $0.silent.contains(host) }.count
        return missing * 2 > hosts ? .gone : .unclear
    }
}
