import Planning

/// Recognises this cluster's own data on a host that has another name in the estate file.
extension CephPlanner {
    func renames(_ seen: ObservedCephState) -> [Failure] {
        goal.members.compactMap { member in
            guard let host = seen.hosts[member.host] else { return nil }
            return renamedMonitor(on: host, named: member.host, seen.cluster)
                ?? renamedOSD(on: host, named: member.host, seen.cluster)
        }
    }

    private func renamedMonitor(on host: HostCeph, named name: String, _ cluster: CephCluster?) -> Failure? {
        guard let monitor = host.monitors.first(where: { $0.fsid == goal.fsid && $0.name != name }) else { return nil }
        guard let cluster, cluster.monitors[monitor.name] == nil else {
            return .renamed(host: name, from: monitor.name, words: "it has this estate's Ceph monitor \(monitor.name)")
        }
        return Failure(
            .refused,
            "the host still has the directory of the monitor \(monitor.name), which has left this estate's Ceph",
            host: name,
            next:
                "on the host, run `systemctl disable --now \(Self.monitorUnit(monitor.name))` and `mv /var/lib/ceph/mon/ceph-\(monitor.name) /root/`, then `trivet apply` again"
        )
    }

    /// Detects a renamed host by a running OSD that Ceph knows under another host name. A down OSD does not count,
    /// because its disk may have been moved here from a dead host.
    private func renamedOSD(on host: HostCeph, named name: String, _ cluster: CephCluster?) -> Failure? {
        for osd in host.osds where osd.device != nil {
            guard let known = cluster?.osds[osd.id], known.uuid == osd.uuid, known.isUp,
                let former = known.host, goal.member(former) == nil
            else { continue }
            return .renamed(host: name, from: former, words: "it runs this estate's osd.\(osd.id)")
        }
        return nil
    }
}
