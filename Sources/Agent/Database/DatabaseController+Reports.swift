import Estate
import RouterProtocol
import Systems
import Timeouts

/// Responds to other agents' requests for the database status and for consent to a cluster recovery.
extension DatabaseController {
    /// Returns the cached state of this host's member, or nil if there is no member or it has not been probed yet. The
    /// state of an idle member is at most a minute old.
    ///
    /// The call triggers a new probe but does not wait for it, because a hung server must not make its host look dead.
    /// Only the slow statement is read afresh, with a short timeout.
    func state() async -> HostDatabase? {
        if dependencies.isRecovering() { return .recovering(forks: own?.forks ?? []) }
        let isAtRest = own?.isSynced == true && own?.hasWork == false && TaskClock.seconds - probedAt > 1
        let statement = isAtRest ? await dependencies.statement() : nil
        guard var state = own.map(withCurrentReadings) else { return nil }
        state.statement = state.statement ?? statement
        let isOther = dependencies.pulse() != pulse
        if !isProbing, !isActing, isOther || TaskClock.seconds - probedAt > 3 { requestPass() }
        // Stop reporting MariaDB as running once that process has exited, so that other members do not try to join it.
        if isOther, state.unit == .running {
            state.unit = .stopping
            state.live = nil
        }
        return state
    }

    func answer(_ claim: DatabaseVoteRequest) async -> DatabaseVote {
        if isActing { return DatabaseVote(refusal: "its agent is starting or stopping MariaDB") }
        await look()
        // The candidate checks this too, but this member may know of a founder that the candidate does not.
        if let founder = founders.names.filter({ ![host, claim.host].contains($0) && seen.hosts[$0] == nil }).min() {
            return DatabaseVote(refusal: "\(founder) cannot be reached, and may have restarted the cluster")
        }
        let missing = config()?.members.map(\.host).filter { $0 != claim.host && seen.hosts[$0] == nil } ?? []
        if !dependencies.routersConfirm(), seen.hosts[claim.host]?.wasLast != true,
            seen.unconfirmedCommits(on: missing, recoveringFrom: claim.host) != nil
        {
            return DatabaseVote(
                refusal: "\(missing.joined(separator: ", ")) may have the only copy of the last commits"
            )
        }
        var voter = own
        if voter?.isPrimary == false, seen.fork(abandoning: host) != nil {
            // Transactions that the cluster has abandoned do not make this member's data newer.
            voter?.position = nil
            voter?.live = nil
        }
        let vote = votes.answer(claim, own: voter, now: TaskClock.seconds)
        if vote.refusal == nil { founders.add([claim.host]) }
        return vote
    }

    /// Returns the status of the whole cluster, or nil if the estate has no databases.
    ///
    /// - Parameters:
    ///   - hosts: the member state that each responding host reported.
    ///   - routers: the report of each host's router.
    func status(_ hosts: [String: HostDatabase], routers: [String: RouterReport]) -> DatabaseStatus? {
        guard let cluster = config() else { return nil }
        let isLed = hosts.values.contains(where: \.isPrimary)
        return DatabaseStatus(
            cluster,
            hosts: hosts,
            routers: routers,
            leaderless: isLed ? 0 : leaderlessSince.map { TaskClock.seconds - $0 } ?? 0
        )
    }
}
