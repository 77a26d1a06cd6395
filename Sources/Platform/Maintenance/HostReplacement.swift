package import Planning
package import Systems

/// Decides whether a dead host can be replaced, and lists what remains of it in the Swarm and Ceph. It depends only on
/// the current state, so an interrupted replacement can be run again.
///
/// This type performs no I/O. The plan removes the old machine and sets up the new one.
package struct HostReplacement: Sendable {
    /// The state of the machine that now responds under the host's name.
    package struct Machine: Sendable, Equatable {
        package var swarm: HostSwarm
        package var ceph: HostCeph

        package init(swarm: HostSwarm = .inactive, ceph: HostCeph = HostCeph()) {
            self.swarm = swarm
            self.ceph = ceph
        }
    }

    package struct ObservedState: Sendable, Equatable {
        /// The Swarm's nodes as listed by a manager, or nil if the Swarm has no quorum.
        package var nodes: [SwarmNode]?
        /// The node IDs of all responding hosts, including the new machine.
        package var known: Set<String>
        /// The names of the other hosts that do not respond.
        package var unseen: Set<String>
        /// Ceph's state, or nil if the estate has no Ceph or its monitors have no quorum.
        package var cluster: CephCluster?
        /// The new machine, or nil until its SSH host key is trusted.
        package var machine: Machine?

        package init(
            nodes: [SwarmNode]?,
            known: Set<String> = [],
            unseen: Set<String> = [],
            cluster: CephCluster? = nil,
            machine: Machine? = nil
        ) {
            self.nodes = nodes
            self.known = known
            self.unseen = unseen
            self.cluster = cluster
            self.machine = machine
        }
    }

    package var host: String
    package var hasCeph: Bool

    package init(host: String, hasCeph: Bool) {
        self.host = host
        self.hasCeph = hasCeph
    }

    /// Describes the Swarm nodes and Ceph daemons of the dead machine that have not been removed yet.
    package func remains(_ seen: ObservedState) -> [String] {
        let nodes = former(seen).map { "the Swarm's node \($0.name)\($0.manager ? ", a manager" : "")" }
        guard let cluster = seen.cluster else { return nodes }
        let monitor = cluster.monitors[host] != nil && !(seen.machine?.ceph.has(monitor: host) ?? false)
        let osds = disks(seen, cluster).map {
            "osd.\($0.key) and its replicas, which Ceph rebuilds from the other hosts"
        }
        return nodes + (monitor ? ["Ceph's monitor \(host)"] : []) + osds
    }

    /// Returns the reason why the old machine must not be removed, or nil if that is safe.
    package func refusal(_ seen: ObservedState) -> Failure? {
        guard seen.nodes != nil else { return refused("the Swarm has no quorum without this host", Self.waiting) }
        if let machine = seen.machine, let failure = notNew(machine) { return failure }
        if let node = former(seen).first(where: \.ready) {
            return refused("the old machine is alive: the Swarm reports its node \(node.name) as ready", Self.off)
        }
        guard hasCeph else { return nil }
        guard let cluster = seen.cluster else { return refused("Ceph has no quorum without this host", Self.waiting) }
        return refusalIfAlive(seen, cluster) ?? refusalIfDataAtRisk(seen, cluster)
    }

    /// Returns the Swarm nodes that belong to no current host. A node with the name of an unresponsive host counts as
    /// current, because that host cannot report its node ID.
    private func former(_ seen: ObservedState) -> [SwarmNode] {
        (seen.nodes ?? []).filter { !seen.known.contains($0.id) && !seen.unseen.contains($0.name) }
    }

    /// Returns the OSDs that Ceph expects on the host, but that the new machine does not have.
    private func disks(_ seen: ObservedState, _ cluster: CephCluster) -> [(key: Int, value: CephCluster.OSD)] {
        let ceph = seen.machine?.ceph ?? HostCeph()
        let own = Set(
            ceph.osds.filter { $0.device != nil }.map(\.uuid) + ceph.disks.values.compactMap { $0.label?.uuid }
        )
        return cluster.osds.filter { $0.value.host == host && !own.contains($0.value.uuid) }.sorted { $0.key < $1.key }
    }

    private func notNew(_ machine: Machine) -> Failure? {
        switch machine.swarm {
        case .noEngine(hasState: true), .broken:
            refused(
                "the responding machine is not new: it has Swarm state, but Docker is not running",
                "run `trivet apply` to repair it, or power it off and put a new machine in its place"
            )
        default: nil
        }
    }

    private func refusalIfAlive(_ seen: ObservedState, _ cluster: CephCluster) -> Failure? {
        if cluster.quorum.contains(host), !(seen.machine?.ceph.has(monitor: host) ?? false) {
            return refused("the old machine is alive: its monitor is in Ceph's quorum", Self.off)
        }
        let up = disks(seen, cluster).filter(\.value.isUp).map { "osd.\($0.key)" }
        return up.isEmpty
            ? nil : refused("the old machine is alive: Ceph reports \(up.joined(separator: ", ")) as up", Self.off)
    }

    /// Returns an error if the old disks may hold the only replica of some data.
    private func refusalIfDataAtRisk(_ seen: ObservedState, _ cluster: CephCluster) -> Failure? {
        let idle = cluster.groups - cluster.activeGroups
        guard !disks(seen, cluster).isEmpty, idle > 0 || cluster.lost > 0 else { return nil }
        let words =
            (idle > 0 ? ["\(idle) of \(cluster.groups) placement groups are inactive without its disks"] : [])
            + (cluster.lost > 0 ? ["Ceph finds no replica of \(cluster.lost) objects"] : [])
        return refused(
            "the host's disks may hold the only replicas of some data",
            "check `trivet storage`, and bring the other hosts and disks back first",
            words: words.joined(separator: "\n")
        )
    }

    private func refused(_ what: String, _ next: String, words: String? = nil) -> Failure {
        Failure(.refused, what, host: host, words: words, next: next)
    }

    private static let waiting = "run `trivet status` to see which hosts are missing, and bring them back first"
    private static let off = "power the old machine off permanently, wait about 20 s, then run the same command again"
}

extension HostReplacement {
    /// Whether the replacement is complete, which means that the plan has no steps left for the host or the cluster.
    package func isDone(_ plan: Plan) -> Bool {
        plan.obstacles.isEmpty && !plan.steps.contains { $0.host == host || ($0.host == nil && $0.isClusterAction) }
    }

    package var isAlive: Failure {
        refused("the host responds and is fully set up: there is nothing to replace", "trivet status")
    }
}
