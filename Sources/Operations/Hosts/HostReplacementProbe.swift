import Estate
package import Planning
package import Platform
package import Systems

/// Reads the Swarm and Ceph state that ``HostReplacement`` needs for its decisions.
package enum HostReplacementProbe {
    /// Returns the desired Ceph state, or nil if the estate does not use Ceph.
    package static func goal(of intent: Design) -> CephGoal? {
        intent.estate.storage.engine == .ceph ? StorageSystem.ceph(of: intent) : nil
    }

    /// Reads the Swarm and Ceph state of the host that is being replaced.
    ///
    /// - Parameters:
    ///   - goal: the desired Ceph state, or nil without Ceph.
    ///   - hosts: the surviving hosts, plus the new machine once its SSH key is trusted.
    package static func see(_ host: String, goal: CephGoal?, hosts: any HostAccess) async
        -> HostReplacement.ObservedState
    {
        let swarm = await SwarmState.read(hosts)
        let ceph = await seeCeph(goal, hosts)
        let isOpen = hosts.reachable.contains(host)
        return HostReplacement.ObservedState(
            nodes: swarm.values.lazy.compactMap { $0.member?.nodes }.first,
            known: Set(swarm.values.compactMap { $0.member?.node }),
            unseen: Set(hosts.failures.compactMap(\.host)).subtracting([host]),
            cluster: ceph?.cluster,
            machine: isOpen
                ? HostReplacement.Machine(
                    swarm: swarm[host] ?? .noEngine(hasState: true),
                    ceph: ceph?.hosts[host] ?? HostCeph()
                ) : nil
        )
    }

    private static func seeCeph(_ goal: CephGoal?, _ hosts: any HostAccess) async -> ObservedCephState? {
        guard let goal else { return nil }
        return await CephStep(goal).observe(hosts)
    }
}
