/// Decides from Galera's status counters whether a database member has every write that any member has acknowledged.
///
/// `wsrep_sync_wait` is stricter: it waits for every replicated change, including an `ALTER` that is still running.
/// Such a change has not been acknowledged to any client, so a read need not see it.
struct CommitPositions: Sendable {
    /// The time to allow for Galera's counters to catch up, because a database member may acknowledge a commit a moment
    /// before its `wsrep_last_committed` includes that commit.
    static let settlingTime = Duration.milliseconds(200)

    /// Galera's counters for the writes that clients sent directly to one database member, excluding writes that it
    /// received through replication.
    private struct OwnWrites: Equatable {
        var replicated: UInt64
        var committed: UInt64
        /// Schema changes and MyISAM writes that are running. They never count as `committed`.
        var runningInIsolation: UInt64
    }

    private struct Sample {
        var view: MemberReport.ClusterView
        var position: UInt64
        var own: OwnWrites
        var asked: ContinuousClock.Instant
        /// The time when this member's count of local commits was first seen at its present value.
        var quietSince: ContinuousClock.Instant
        /// An earlier value of `wsrep_last_committed`, after which this member has only applied writes that were
        /// replicated from other members.
        var positionAfterOwnWrites: UInt64?

        var isSettled: Bool { asked - quietSince >= CommitPositions.settlingTime }

        init?(_ report: MemberReport, asked: ContinuousClock.Instant) {
            func number(_ name: String) -> UInt64? { report.values[name].flatMap { UInt64($0) } }
            guard let view = report.view, let position = number("wsrep_last_committed"),
                let replicated = number("wsrep_replicated"), let committed = number("wsrep_local_commits"),
                let running = number("wsrep_open_connections")
            else { return nil }
            self.view = view
            self.position = position
            self.asked = asked
            own = OwnWrites(replicated: replicated, committed: committed, runningInIsolation: running)
            quietSince = asked
        }

        func hasAcknowledgedNothing(beyond other: UInt64) -> Bool {
            isSettled && (positionAfterOwnWrites ?? position) <= other
        }
    }

    private var samples: [Int: Sample] = [:]

    mutating func note(_ report: MemberReport, of member: Int, asked: ContinuousClock.Instant) {
        let previous = samples.removeValue(forKey: member)
        guard var sample = Sample(report, asked: asked) else { return }
        // Compare commit counts only within the same Galera view (cluster membership), because a member that restarts
        // counts from zero again. Its rejoining always starts a new view.
        if let previous, previous.view.number == sample.view.number, previous.own.committed == sample.own.committed {
            sample.quietSince = previous.quietSince
            if sample.isSettled, sample.own == previous.own, sample.own.runningInIsolation == 0 {
                sample.positionAfterOwnWrites = previous.positionAfterOwnWrites ?? sample.position
            }
        }
        samples[member] = sample
    }

    /// Returns the time up to which a database member is known to be up to date: it has applied every write that was
    /// acknowledged earlier. Returns nil if the counters prove no such time.
    func completeUntil(_ member: Int) -> ContinuousClock.Instant? {
        guard let own = samples[member] else { return nil }
        let cluster = samples.filter { $0.value.view.number == own.view.number }
        guard cluster.count == own.view.size,
            cluster.allSatisfy({ $0.key == member || $0.value.hasAcknowledgedNothing(beyond: own.position) })
        else { return nil }
        return cluster.values.map(\.asked).min()
    }
}
