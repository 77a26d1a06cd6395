package import Planning

/// To an agent: recover the cluster from its host's data.
package struct DatabaseOrder: Sendable, Equatable, Codable {
    /// Members that are away.
    package var without: [String]
    /// The operator decided it: nobody who is there votes, except whether somebody can write already.
    package var isForced: Bool
    /// For the journal.
    package var who: String

    package init(without: [String], isForced: Bool, who: String) {
        self.without = without
        self.isForced = isForced
        self.who = who
    }
}

/// How an agent answers an order.
package struct DatabaseReply: Sendable, Equatable, Codable {
    package var failure: Failure?
    /// Whom the routers write to, when it was asked to have them write to another than its host's member.
    package var writer: String?

    package init(failure: Failure? = nil, writer: String? = nil) {
        self.failure = failure
        self.writer = writer
    }
}

/// Before a member starts the cluster again it asks the others that are there for their votes. Each gives its own to one at a
/// time, so that two that see the world differently do not both begin.
package struct DatabaseVoteRequest: Sendable, Equatable, Codable {
    package var host: String
    package var position: HostDatabase.Position

    package init(host: String, position: HostDatabase.Position) {
        self.host = host
        self.position = position
    }
}

/// The answer; without a reason it is in favour.
package struct DatabaseVote: Sendable, Equatable, Codable {
    package var refusal: String?

    package init(refusal: String? = nil) { self.refusal = refusal }
}

/// One member's vote, kept for as long as a start may take. Pure: time comes in.
package struct VoteKeeper: Sendable {
    private struct Holder {
        var host: String
        var until: Int
    }

    /// Seconds for which a vote binds.
    package static let term = 60

    private var holder: Holder?

    package init() {}

    /// The host has what it claimed no longer in mind.
    package mutating func release(_ host: String) {
        if holder?.host == host { holder = nil }
    }

    /// - Parameters:
    ///   - own: how this member is; nil when it does not know.
    ///   - now: seconds on a clock that only goes forward.
    package mutating func answer(_ claim: DatabaseVoteRequest, own: HostDatabase?, now: Int) -> DatabaseVote {
        guard let own else { return DatabaseVote(refusal: "it does not know yet how far its own data goes") }
        if own.isPrimary { return DatabaseVote(refusal: "its member can write") }
        if own.unit == .starting || own.unit == .stopping {
            return DatabaseVote(refusal: "its member starts or stops")
        }
        if let reached = own.reached, reached.cluster == claim.position.cluster, reached.change > claim.position.change
        {
            return DatabaseVote(refusal: "its own data goes further, to change \(reached.change)")
        }
        if let holder, holder.until > now, holder.host != claim.host {
            return DatabaseVote(refusal: "it already voted for \(holder.host)")
        }
        holder = Holder(host: claim.host, until: now + Self.term)
        return DatabaseVote()
    }
}
