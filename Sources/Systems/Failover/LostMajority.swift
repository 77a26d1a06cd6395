/// Remembers that this host has been unable to reach a majority of the hosts for long enough to lose its Swarm leader.
struct LostMajority: Sendable {
    /// Raft's shortest election timeout. The leader survives a shorter partition.
    private static let shortest = Duration.seconds(10)

    private var began: Duration?
    private var lastSeen: Duration?

    mutating func note(hasMajority: Bool, now: Duration) {
        if let began, now - began >= Self.shortest { lastSeen = now }
        began = hasMajority ? nil : began ?? now
    }

    /// Whether such a partition still lasts, or has just ended.
    func isRecent(at now: Duration) -> Bool {
        lastSeen.map { now - $0 < Failover.Timeouts.returnPeriod } ?? false
    }
}
