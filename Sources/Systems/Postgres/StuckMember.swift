/// Decides when a member that does not follow a healthy primary needs a new copy of the data. It performs no I/O.
///
/// This happens after an interrupted rewind, or if the primary no longer has the log that the member needs.
package struct StuckMember: Sendable {
    package static let patience = Duration.seconds(120)

    /// The states that the member has shown since it last worked. Returning to one of them is no progress.
    private var known: Set<String> = []
    private var lastProgress: Duration?

    package init() {}

    /// Returns whether the member's data should be set aside now.
    ///
    /// - Parameters:
    ///   - server: the member's state, or nil if Patroni does not respond. Patroni exits if the data belongs to another
    ///     cluster, and that is for the operator to judge.
    ///   - activity: the lines of ``PostgresCommands/activity``.
    package mutating func isStuck(_ server: PostgresServer?, activity: [String], hasPrimary: Bool, now: Duration)
        -> Bool
    {
        // A busy Patroni misses a probe now and then, which says nothing about its progress.
        guard let server else { return false }
        let isRepairing = activity.contains { !$0.contains(": startup ") }
        guard !server.isReady, server.state != "creating replica", hasPrimary, !isRepairing else {
            self = StuckMember()
            return false
        }
        let state = "\(server.position ?? 0) \(activity)"
        if known.insert(state).inserted { lastProgress = now }
        guard let lastProgress, now - lastProgress >= Self.patience else { return false }
        self = StuckMember()
        return true
    }
}
