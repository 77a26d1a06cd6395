import EngineTypes

/// The state of the Swarm's quorum, which requires that a majority of all managers can reach each other.
package struct Quorum: Sendable, Equatable {
    package var managers: Int
    package var reachable: Int
    /// The hosts that respond, although the Swarm does not report their nodes as ready.
    package var down: [String]
    package var drained: [String]
    package var rebooting: [String]
    /// The rebooting hosts whose reboot is part of an upgrade.
    private var upgrading: [String]
    package var hasLeader: Bool
    package var hosts: Int
    /// Whether the managers seem to be electing a leader: most hosts respond, but none knows a leader yet.
    package var isElecting: Bool
    /// Whether only timeouts speak for a lost quorum, although most hosts respond.
    package var isUnknown: Bool

    package init(hosts: [HostStatus]) {
        let views = hosts.compactMap { $0.swarm?.nodes }.filter { !$0.isEmpty }
        let nodes = views.max { $0.count < $1.count } ?? []
        let silent = Set(hosts.filter { !$0.answered }.map(\.name))
        self.hosts = hosts.count
        managers = nodes.filter(\.manager).count
        reachable = nodes.filter { $0.manager && $0.reachable && !silent.contains($0.name) }.count
        hasLeader = nodes.contains(where: \.leader)
        down = nodes.filter { $0.state != .ready && !silent.contains($0.name) }.map(\.name).sorted()
        drained = nodes.filter { $0.availability == .drain }.map(\.name).sorted()
        rebooting = nodes.filter { $0.isRebooting ?? false }.map(\.name).sorted()
        upgrading = nodes.filter { $0.isUpgrading ?? false }.map(\.name)
        let swarms = hosts.compactMap(\.swarm)
        isElecting =
            !hasLeader && swarms.contains { $0.role == .manager && !$0.reachable }
            && hosts.count(where: \.answered) * 2 > hosts.count && hosts.count > 2
        let hasTimedOut: Bool = hosts.contains { $0.swarm?.isSlow == true || $0.problem == HostStatus.dockerIsSilent }
        isUnknown = !hasLeader && hasTimedOut && hosts.count(where: \.answered) * 2 > hosts.count
    }

    /// Whether the Swarm has no quorum. The status of services and routes is then only the last known one.
    package var isLost: Bool { managers == 0 || !hasLeader || reachable < majority }

    package var majority: Int { managers / 2 + 1 }

    /// Whether the Swarm would keep its quorum and an active node after the loss of any one host.
    package var mayLoseAHost: Bool {
        hosts > 1 && managers > 1 && hasLeader && down.isEmpty && reachable - 1 >= majority
            && hosts - drained.count > 1
    }

    package var problems: [String] {
        var problems = down.map { "the Swarm sees \($0) as down" } + rebooting.map(continuation(of:))
        problems += drained.filter { !rebooting.contains($0) }.map(Self.resumption(of:))
        if isUnknown {
            let cause = "its managers did not respond in time, and may be busy or electing a leader"
            problems.insert("the state of the Swarm is unknown: \(cause)", at: 0)
        } else if isElecting {
            problems.insert(
                "the Swarm is electing a leader: containers keep running, and scheduling resumes shortly",
                at: 0
            )
        } else if isLost {
            problems.insert(
                "the Swarm has lost its quorum: it cannot start or move tasks, but does not stop running ones",
                at: 0
            )
        }
        return problems
    }

    private func continuation(of host: String) -> String {
        upgrading.contains(host)
            ? "\(host) is being upgraded; `trivet host upgrade \(host)` continues if that was interrupted"
            : "\(host) is being rebooted; `trivet host reboot \(host)` continues if that was interrupted"
    }

    private static func resumption(of host: String) -> String {
        "\(host) is drained; run `trivet host resume \(host)` to use it again"
    }

    /// Explains why the Swarm is not fault-tolerant.
    package func refusal(hosts: [HostStatus]) -> String {
        if self.hosts == 1 { return "not fault-tolerant: there is only one host" }
        if isUnknown { return "it is unknown whether the estate is fault-tolerant" }
        if isElecting { return "not fault-tolerant: the Swarm is electing a leader" }
        if isLost { return "the Swarm has lost its quorum" }
        if managers == 1, let only = hosts.first(where: { $0.swarm?.role == .manager }) {
            return "not fault-tolerant: \(only.name) is the only Swarm manager"
        }
        if managers == 2 { return "not fault-tolerant: both Swarm managers are needed for a quorum" }
        return "not fault-tolerant: \(reachable) of \(managers) Swarm managers are reachable"
    }
}
