package import Planning

/// A request to an agent to recover the Galera cluster from its host's data.
package struct DatabaseRecoveryRequest: Sendable, Equatable, Codable {
    /// The missing members that the cluster continues without.
    package var without: [String]
    /// Whether the operator forced the recovery. A forced recovery skips the vote, but is still refused if a member
    /// already accepts writes.
    package var isForced: Bool
    /// The name of the requester, for the event journal.
    package var who: String

    package init(without: [String], isForced: Bool, who: String) {
        self.without = without
        self.isForced = isForced
        self.who = who
    }
}

/// An agent's response to a request to recover the cluster or to move the writer.
package struct DatabaseReply: Sendable, Equatable, Codable {
    package var failure: Failure?
    /// The member that the routers now write to. It is set only in response to a request to move the writer.
    package var writer: String?

    package init(failure: Failure? = nil, writer: String? = nil) {
        self.failure = failure
        self.writer = writer
    }
}

/// A member's request for votes before it restarts the cluster. Each reachable member votes for only one candidate at a
/// time, so that two members with different information cannot both bootstrap a cluster.
package struct DatabaseVoteRequest: Sendable, Equatable, Codable {
    package var host: String
    package var position: HostDatabase.Position

    package init(host: String, position: HostDatabase.Position) {
        self.host = host
        self.position = position
    }
}

/// A member's vote on restarting the cluster. The vote is in favour if `refusal` is nil.
package struct DatabaseVote: Sendable, Equatable, Codable {
    package var refusal: String?

    package init(refusal: String? = nil) { self.refusal = refusal }
}

/// Remembers a member's vote for as long as a cluster restart may take. The caller supplies the time.
package struct VoteTracker: Sendable {
    private struct Holder {
        var host: String
        var until: Int
    }

    /// The seconds for which a vote is binding.
    package static let term = 60

    private var holder: Holder?

    package init() {}

    /// Releases the vote if it was given to `host`, which has abandoned its recovery.
    package mutating func release(_ host: String) {
        if holder?.host == host { holder = nil }
    }

    /// Votes on a member's request to restart the cluster from its data.
    ///
    /// - Parameters:
    ///   - own: the state of this member, or nil if it is not known yet.
    ///   - now: the seconds on a monotonic clock.
    package mutating func answer(_ claim: DatabaseVoteRequest, own: HostDatabase?, now: Int) -> DatabaseVote {
        guard let own else { return DatabaseVote(refusal: "its own Galera position is not known yet") }
        if own.isPrimary { return DatabaseVote(refusal: "its database member already accepts writes") }
        if own.unit == .starting || own.unit == .stopping {
            return DatabaseVote(refusal: "its database member is starting or stopping")
        }
        if let reached = own.reached, reached.cluster == claim.position.cluster, reached.change > claim.position.change
        {
            return DatabaseVote(refusal: "its own data is newer, at transaction \(reached.change)")
        }
        if let holder, holder.until > now, holder.host != claim.host {
            return DatabaseVote(refusal: "it already voted for \(holder.host)")
        }
        holder = Holder(host: claim.host, until: now + Self.term)
        return DatabaseVote()
    }
}
