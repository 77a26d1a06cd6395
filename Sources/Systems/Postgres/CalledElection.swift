/// Decides how one member's agent shortens Patroni's election after the loss of a host. It performs no I/O.
///
/// The agent cuts its member off from the lost host. Once all remaining members have reported that, the lost primary
/// can get no commit confirmed, and its lock can be deleted. See docs/internals/postgres.md, "The called election".
package struct CalledElection: Sendable {
    /// The connection of this host's server to a primary.
    package struct Link: Sendable, Equatable, Codable {
        package static let query = """
            SELECT json_build_object('isStreaming', EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'),
              'primary', CASE WHEN pg_is_in_recovery() THEN substring(current_setting('primary_conninfo') FROM 'host=([0-9.]+)') END);
            """

        /// The address of the primary that the server follows, or nil if it follows none.
        package var primary: String?
        package var isStreaming: Bool

        package init(primary: String? = nil, isStreaming: Bool = false) {
            self.primary = primary
            self.isStreaming = isStreaming
        }
    }

    package enum Action: Sendable, Equatable {
        /// Fences exactly these hosts.
        case fence(Set<String>)
        /// Records that this host gets no more changes from the primary.
        case report(EtcdTransaction)
        /// Deletes the lock of the lost primary.
        case call(EtcdTransaction, lost: String)
        /// Takes this host's report back, so that no late call can succeed.
        case withdraw(EtcdTransaction)
    }

    private let host: String
    private let cluster: PostgresCluster
    /// The members that this host has cut off.
    package private(set) var fenced: Set<String>
    /// Whether a report may be in etcd or on its way there. An agent that has just started cannot know.
    private var mayHaveReported = true

    package init(host: String, cluster: PostgresCluster, fenced: Set<String>) {
        self.host = host
        self.cluster = cluster
        self.fenced = fenced
    }

    /// Returns the action that needs no reading from the engines.
    ///
    /// - Parameter lost: the hosts that all remaining agents have lost.
    package func urgentAction(lost: Set<String>) -> Action? {
        let missing = lost.intersection(cluster.hosts).subtracting(fenced)
        if !missing.isEmpty { return .fence(fenced.union(missing)) }
        guard mayHaveReported, lost.isDisjoint(with: cluster.hosts) || !fenced.isSubset(of: lost) else { return nil }
        return .withdraw(EtcdTransaction(key: PatroniKeys.reportKey(of: host), value: ""))
    }

    /// Returns the next action while a host is fenced. Both readings must be newer than the previous action.
    package func action(lost: Set<String>, keys: PatroniKeys, link: Link) -> Action? {
        guard let leader = keys.leader else { return nil }
        let returned = fenced.subtracting(lost)
        guard returned.isEmpty else {
            let harmless = returned.filter { $0 == leader.value || link.primary != cluster.address(of: $0) }
            return harmless.isEmpty || mayHaveReported ? nil : .fence(fenced.subtracting(harmless))
        }
        let isStillFed = link.isStreaming && link.primary == cluster.address(of: leader.value)
        guard fenced.contains(leader.value), !isStillFed else { return nil }
        return reportOrCall(against: leader, keys)
    }

    private func reportOrCall(against leader: PatroniKeys.Entry, _ keys: PatroniKeys) -> Action? {
        let claim = "\(leader.revision)"
        guard keys.report(of: host)?.value == claim else {
            // The condition keeps a delayed report from overwriting its own withdrawal.
            let key = PatroniKeys.reportKey(of: host)
            return .report(
                EtcdTransaction(key: key, value: claim, revisions: [key: keys.report(of: host)?.revision ?? 0])
            )
        }
        var revisions = [PatroniKeys.leaderKey: leader.revision]
        for voter in cluster.hosts where voter != leader.value {
            guard let report = keys.report(of: voter), report.value == claim else { return nil }
            revisions[PatroniKeys.reportKey(of: voter)] = report.revision
        }
        return .call(EtcdTransaction(key: PatroniKeys.leaderKey, value: nil, revisions: revisions), lost: leader.value)
    }

    /// Whether nothing is left to do until a host is lost or returns.
    package func isSettled(lost: Set<String>, keys: PatroniKeys) -> Bool {
        fenced.isSubset(of: lost) && keys.leader.map { !fenced.contains($0.value) } == true
    }

    /// Notes an action before it is tried, because it may take effect even if it fails.
    package mutating func willPerform(_ action: Action) {
        if case .report = action { mayHaveReported = true }
    }

    package mutating func didPerform(_ action: Action) {
        if case .fence(let hosts) = action { fenced = hosts }
        if case .withdraw = action { mayHaveReported = false }
    }
}
