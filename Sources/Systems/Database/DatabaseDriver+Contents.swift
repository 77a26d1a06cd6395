import Escaping
import Planning

/// Creates databases and accounts, also while the cluster briefly loses its quorum.
extension DatabaseDriver {
    /// How long to wait for the agents to restore a lost quorum, which they do if all members are reachable.
    private static let quorumTimeout = Duration.seconds(120)

    /// Runs the action on a synced member. Its statements are idempotent, so they can be repeated on any member.
    func change(_ action: DatabaseContents.Action, _ seen: GaleraState, _ work: StepContext) async throws {
        var members = seen
        var rejection = Failure(.unreachable, "no database member accepts writes", next: "trivet db status")
        guard syncedHost(in: members) != nil else { throw rejection }
        try await time.poll(within: Self.quorumTimeout, every: .seconds(1)) { reason in
            await work.report("waiting for \(reason)")
        } until: {
            if let host = syncedHost(in: members) {
                do {
                    return .done(try await runSQL(DatabaseStatements.make(action), on: host))
                } catch let failure as Failure where MariaDBError(failure)?.isLossOfQuorum == true {
                    rejection = failure
                }
            }
            guard !work.isStopping() else { throw rejection }
            members = await see().members
            return .waiting("the database cluster to accept writes again")
        } late: { _ in
            throw rejection
        }
    }

    private func syncedHost(in members: GaleraState) -> String? {
        goal.cluster.members.map(\.host).first { members.hosts[$0]?.isSynced == true }
    }
}
