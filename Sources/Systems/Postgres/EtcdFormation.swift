import Estate
import Planning

/// Decides how etcd gets the members that the estate file names, without ever losing its quorum. It performs no I/O.
struct EtcdFormation {
    let goal: PostgresGoal
    let seen: ObservedPostgres

    /// The members whose hosts have responded.
    private var present: [PostgresCluster.Member] { goal.cluster.members.filter { seen.hosts[$0.host] != nil } }

    /// The hosts that have PostgreSQL's data.
    private var holders: [String] { seen.hosts.filter { $0.value.dataVersion != nil }.keys.sorted() }

    func decision() -> Decision<PostgresAction> {
        guard seen.hosts.values.contains(where: \.hasEtcdData) else { return founding() }
        guard Set(seen.hosts.values.compactMap(\.etcd?.cluster)).count <= 1 else {
            let next = "stop the wrong one with `systemctl stop etcd patroni`, and move \(EtcdSystem.data) away there"
            return Decision(failure: Failure(.refused, "the hosts run two different clusters of etcd", next: next))
        }
        if let obstacle = PostgresDepartures(goal: goal, seen: seen).obstacle(departing: departingVoters) {
            return Decision(blockedBy: obstacle)
        }
        guard let entries = seen.etcdMembers else { return withoutQuorum() }
        if holders.isEmpty, present == goal.cluster.members { return withoutData() }
        if let renamed { return Decision([.found(renamed)]) }
        let removals: [PostgresAction] = entries.filter(isDeparting).map { .expel(id: $0.id, name: $0.name ?? $0.id) }
        return Decision(removals + present.flatMap(repairs) + present.flatMap(admission) + restarts)
    }

    /// A new cluster needs a response from every host, because a silent one may have the real data.
    private func founding() -> Decision<PostgresAction> {
        let silent = goal.estate.hosts.map(\.name).filter { seen.hosts[$0] == nil }
        guard silent.isEmpty else {
            let what = "PostgreSQL was not set up, because \(silent.joined(separator: ", ")) may have its data"
            return Decision(
                failure: Failure(.unreachable, what, next: "bring back all hosts, then run `trivet apply` again")
            )
        }
        guard holders.count <= 1, let founder = holders.first ?? goal.cluster.hosts.first,
            goal.cluster.hosts.contains(founder)
        else {
            let what =
                "etcd's data is gone, and Trivet cannot choose among PostgreSQL's data on \(holders.joined(separator: ", "))"
            let next = "keep \(PostgresNames.data) on the member that was the primary, and rename it on the other hosts"
            return Decision(failure: Failure(.refused, what, next: next))
        }
        let joins = goal.cluster.hosts.filter { $0 != founder }.map(PostgresAction.join)
        var decision = Decision([.found(founder)] + joins)
        let former = Set(seen.hosts.values.flatMap(\.knownMembers)).sorted()
        guard holders.isEmpty, !former.isEmpty else { return decision }
        if let obstacle = PostgresDepartures(goal: goal, seen: seen).obstacle(toForgetting: former) {
            return Decision(blockedBy: obstacle)
        }
        decision.warnings = [
            "No host has PostgreSQL's data, so its databases start empty. `trivet restore --all` fills them from the backups."
        ]
        return decision
    }

    private func withoutQuorum() -> Decision<PostgresAction> {
        let stopped = present.map(\.host).filter {
            seen.hosts[$0]?.hasEtcdData == true && seen.hosts[$0]?.isEtcdRunning == false
        }
        guard stopped.isEmpty else { return Decision(stopped.map { .startEtcd($0, isRestart: false) }) }
        var decision = Decision<PostgresAction>(waiting: "etcd to have a quorum")
        decision.refusals = [
            Failure(
                .unreachable,
                "PostgreSQL was not checked, because its etcd has no quorum",
                next: "trivet db status"
            )
        ]
        return decision
    }

    private func withoutData() -> Decision<PostgresAction> {
        let next =
            "put \(PostgresNames.data) back. Or run `systemctl stop etcd patroni` and move \(EtcdSystem.data) away on "
            + "every member, and then run `trivet apply` and `trivet restore --all`"
        return Decision(failure: Failure(.refused, "PostgreSQL's data is gone on all its members", next: next))
    }

    /// The only member, if Patroni knows it by a former name. It would never be promoted again, so it needs a new etcd.
    private var renamed: String? {
        guard seen.etcdMembers?.count == 1, let host = seen.witness, holders == [host], !seen.candidates.isEmpty
        else { return nil }
        return seen.candidates.contains(host) ? nil : host
    }

    private func isDeparting(_ entry: EtcdClient.Member) -> Bool {
        !goal.cluster.members.contains { self.entry(of: $0) == entry }
    }

    /// The names of etcd's voters that are no longer members. Without a quorum, only those that respond are known.
    private var departingVoters: [String] {
        guard let entries = seen.etcdMembers else {
            return seen.hosts.filter { $0.value.isEtcdRunning && !goal.cluster.hosts.contains($0.key) }.keys.sorted()
        }
        return entries.filter { $0.isLearner != true && isDeparting($0) }.map { $0.name ?? $0.id }.sorted()
    }

    /// Finds a host's entry in etcd. Its ID outlasts a change of its address.
    private func entry(of member: PostgresCluster.Member) -> EtcdClient.Member? {
        let entries = seen.etcdMembers ?? []
        return entries.first { $0.id == seen.hosts[member.host]?.etcd?.member }
            ?? entries.first { $0.peerURLs == [EtcdSystem.peerURL(of: member.address)] }
            ?? entries.first { $0.name == member.host && seen.hosts[member.host]?.hasEtcdData == true }
    }

    private func repairs(of member: PostgresCluster.Member) -> [PostgresAction] {
        guard let entry = entry(of: member), entry.name != nil, let host = seen.hosts[member.host] else { return [] }
        // A member that has lost its log could vote twice, so it returns as a new one.
        guard host.hasEtcdData else { return [.expel(id: entry.id, name: member.host)] }
        let hasMoved = entry.peerURLs != [EtcdSystem.peerURL(of: member.address)]
        let move: [PostgresAction] = hasMoved ? [.move(member.host, id: entry.id)] : []
        return move + (host.isEtcdRunning ? [] : [.startEtcd(member.host, isRestart: false)])
    }

    /// Restarts come last, and only if no member is missing, because each takes one vote away.
    private var restarts: [PostgresAction] {
        guard present == goal.cluster.members else { return [] }
        let stale = present.filter { member in
            seen.hosts[member.host].map { $0.isEtcdRunning && $0.isEtcdStale } == true && admission(of: member).isEmpty
        }
        return stale.map { .startEtcd($0.host, isRestart: true) }
    }

    private func admission(of member: PostgresCluster.Member) -> [PostgresAction] {
        let entry = entry(of: member)
        let isVoter = entry?.name != nil && entry?.isLearner != true && seen.hosts[member.host]?.hasEtcdData == true
        return isVoter ? [] : [.join(member.host)]
    }
}

extension Decision {
    fileprivate init(blockedBy obstacle: Failure) {
        self.init(failure: obstacle)
        obstacles = [obstacle]
    }
}
