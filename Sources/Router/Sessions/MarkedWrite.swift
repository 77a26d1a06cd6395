import NIOCore

/// The progress of a write by a user with `exactly_once`, until its outcome is known.
/// See docs/internals/database.md, "Writes in flight when a member is lost".
struct MarkedWrite {
    enum Kind {
        /// An autocommit statement, which the router wraps in its own transaction.
        case alone
        /// The client's own `COMMIT`.
        case commit
    }

    enum Stage {
        /// `COMMIT` has not been sent, so the write cannot have taken effect.
        case running
        /// `COMMIT` has been sent to the database member.
        case committing
        /// The member failed during the commit. The outcome cannot be determined until the cluster has evicted it.
        case inDoubt
        /// The cluster has evicted the failed member, so any up-to-date member can show whether the write committed.
        case resolvable
        case asking
    }

    let kind: Kind
    let mark: WriteMark
    var stage = Stage.running
    /// Whether the transaction has updated its row in `trivet_writes`, which later shows whether it committed.
    var isMarked = false
    /// Whether the router failed to open its transaction, so that the write runs with autocommit.
    var lacksTransaction = false
    /// Whether the server responded to the write with an error.
    var isRefused = false
    /// The time when `COMMIT` was sent.
    var committedAt = NIODeadline.now()
    /// Whether the database member has acknowledged the commit. If so, the router can verify the commit in
    /// `trivet_writes` without first waiting for the cluster to evict that member.
    var isAcknowledged = false
    /// The buffered response, which the client receives once the commit is confirmed.
    var answer = ByteBuffer()
    /// The index of the database member that ran the write.
    var member = 0
    var memberName = ""
    /// How often the cluster had evicted this database member when `COMMIT` was sent. A higher count later shows that
    /// the member has been evicted since.
    var departures = 0

    /// The largest response to buffer, in bytes. A write with a larger response loses the `exactly_once` guarantee.
    static let held = 1 << 20
}
