import Estate
import Platform
import RouterProtocol

@testable import Agent

// ``GaleraModel`` and ``PatroniModel`` check the safety of their databases themselves.
extension World {
    /// Fails as soon as containers on two hosts could write to one volume, even if one of them is frozen or cut off.
    func checkVolumeWriters() {
        for volume in swarm.services.compactMap(\.volume) {
            let writers = hosts.filter { host in
                host.docker.running.contains { $0.volume == volume && $0.client?.canWrite == true }
            }
            if writers.count > 1 { fail("The volume \(volume) has two writers: \(writers.map(\.name)).") }
        }
    }

    /// Returns what these hosts fail to serve, or nil if they run every service and write to one database member.
    func outage(among serving: [SimulatedHost]) -> String? {
        let working = serving.flatMap(\.docker.running).filter { $0.task.isWanted && $0.client?.canWrite != false }
        for service in swarm.services where !working.contains(where: { $0.task.service.name == service.name }) {
            return "the service \(service.name) does not work"
        }
        for host in serving where !host.router.isWriting { return "the database accepts no writes from \(host.name)" }
        if !patroni.isWriting { return "PostgreSQL accepts no writes" }
        return Set(serving.map(\.router.report.writer)).count > 1 ? "the routers write to different members" : nil
    }

    /// A trace of a fault that has not been repaired, or nil if the estate is whole.
    var damage: String? {
        outage(among: hosts) ?? swarm.nodes.lazy.compactMap(damage(of:)).first ?? unfinishedMove ?? shop?.damage
    }

    private var unfinishedMove: String? {
        let service = swarm.services.first { $0.labels[Labels.balancing] != nil || $0.replicas > hosts.count }
        return service.map { "rebalancing has not cleaned up after moving \($0.name)" }
    }

    private func damage(of node: SwarmNode) -> String? {
        let host = node.host
        if !host.others.allSatisfy({ network.connects(host, $0) }) { return "a firewall still blocks \(host.name)" }
        if host.agent?.core?.context.suspects.current.isEmpty != true { return "\(host.name) still suspects a peer" }
        if !swarm.serves(host) { return "\(host.name) has no Swarm leader" }
        if node.labels[Labels.lost] ?? node.labels[Labels.vacated] != nil {
            return "\(host.name) is still marked as lost"
        }
        if host.packages.state != .current { return "\(host.name) has not been upgraded" }
        if node.availability == .drain || node.labels[HostReboot.label] != nil {
            return "\(host.name) is still drained"
        }
        if node.availability == .pause || node.labels[Labels.routesFirst] != nil {
            return "\(host.name) is still paused"
        }
        if storage == .ceph, host.mount.access != .works { return "CephFS does not work on \(host.name)" }
        if !patroni.members[host.number].fenced.isEmpty { return "\(host.name) still fences a member of PostgreSQL" }
        if !host.member.isSynced || host.member.isStalled { return "MariaDB on \(host.name) is not synced" }
        return nil
    }
}
