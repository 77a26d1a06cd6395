/// Decides whether this host should isolate itself because it cannot reach a host that the others can reach.
///
/// The engines only handle hosts that are fully up or fully down. In a partial partition, leaders keep changing, OSDs
/// flap and writes stall. The host whose name sorts later therefore isolates itself, and the others treat it as failed.
/// Tuning each engine instead would leave them disagreeing about which host is down.
/// See docs/internals/swarm.md, "Two hosts that cannot reach each other".
package struct Isolation: Sendable, Equatable {
    package struct Connectivity: Sendable, Equatable {
        /// The hosts that this host cannot reach at all, not even their kernel.
        package var unseen: Set<String>
        /// The connectivity that each responding peer reports.
        package var others: [String: PeerReachability]
        /// The number of hosts in the estate.
        package var hosts: Int

        package init(unseen: Set<String>, others: [String: PeerReachability], hosts: Int) {
            self.unseen = unseen
            self.others = others
            self.hosts = hosts
        }
    }

    /// The number of consecutive checks that must agree, because peers do not all notice a returning host at once.
    private static let requiredChecks = 3
    /// The unreachable host that made this host isolate itself, or nil if this host is not isolated.
    package private(set) var cause: String?
    private var disagreeingChecks = 0

    package init() {}

    package mutating func next(_ seen: Connectivity, on host: String) {
        guard !seen.unseen.isEmpty else {
            self = Isolation()
            return
        }
        let found = seen.unseen.sorted().first { $0 < host && Self.canContinue(with: $0, without: host, seen) }
        disagreeingChecks = (found == nil) == (cause == nil) ? 0 : disagreeingChecks + 1
        guard disagreeingChecks >= Self.requiredChecks else { return }
        cause = found
        disagreeingChecks = 0
    }

    /// Whether the estate can continue with `other` and without `host`. The peers that reach `other` must form a
    /// majority with it, and each of them must itself reach a majority.
    private static func canContinue(with other: String, without host: String, _ seen: Connectivity) -> Bool {
        let whole = seen.others.values.filter { neighbourhood in
            let missing = neighbourhood.silent.union([host])
            return !neighbourhood.silent.contains(other) && (seen.hosts - missing.count) * 2 > seen.hosts
        }
        return (whole.count + 1) * 2 > seen.hosts
    }
}
