import Estate
import Planning

/// Judges whether hosts may stop being members of PostgreSQL. It performs no I/O.
///
/// Its refusals stop the whole plan, because the routers forget a member before the cluster's step runs.
struct PostgresDepartures {
    let goal: PostgresGoal
    let seen: ObservedPostgres

    /// - Parameter departing: the voters of etcd that the estate file no longer names as members.
    func obstacle(departing: [String]) -> Failure? {
        guard !departing.isEmpty else { return nil }
        let voters = seen.etcdMembers?.count { $0.isLearner != true } ?? PostgresSpec.replicatedMembers
        let working = goal.cluster.hosts.count { seen.hosts[$0]?.etcd != nil && seen.hosts[$0]?.dataVersion != nil }
        guard working * 2 > voters else {
            return Failure(
                .refused,
                "PostgreSQL would lose its data or its quorum, because \(departing.joined(separator: " and ")) would no longer be among its members",
                next: "keep the order of the first hosts and `postgres.members`. Three members cannot shrink to one; "
                    + "replace one at a time, while the other two work"
            )
        }
        guard let primary = seen.primary, departing.contains(primary) else { return nil }
        return Failure(
            .refused,
            "PostgreSQL's primary would no longer be among its members",
            host: primary,
            next: "run `trivet host drain \(primary)`, which moves the primary, and then apply again"
        )
    }

    /// Returns an error if the data has left the estate with its hosts, so that a new cluster would be empty.
    func obstacle(toForgetting former: [String]) -> Failure? {
        guard former.allSatisfy({ goal.estate.host(named: $0) == nil }) else { return nil }
        return Failure(
            .refused,
            "PostgreSQL's data is on \(former.joined(separator: ", ")), which would leave the estate",
            next:
                "keep that host. If it is lost, apply once without `postgres`, add that again, apply, and run `trivet restore --all`"
        )
    }
}
