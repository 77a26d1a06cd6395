import NIOCore

/// Tracks which writes each database member is known to have applied.
///
/// The writes through one event loop are numbered. A member responds to a sync probe only after it has applied all
/// earlier changes, so a response confirms every write up to the number at which the probe was sent.
struct ReplicationWatermark {
    private(set) var written: UInt64 = 0
    private var reached: [Int: UInt64] = [:]
    private var asked: [Int: UInt64] = [:]
    private var last: [Int: NIODeadline] = [:]

    /// The minimum interval between two queries that check whether a database member has caught up. They are limited
    /// because each one makes all members exchange a message.
    static let pace = TimeAmount.milliseconds(2)

    mutating func wrote() -> UInt64 {
        written += 1
        return written
    }

    func hasReached(_ member: Int, _ mark: UInt64) -> Bool { mark <= reached[member] ?? 0 }

    /// Records the start of a query that checks whether a database member has caught up. Returns false if such a query
    /// is already running or the last one was too recent.
    mutating func begin(_ member: Int, now: NIODeadline) -> Bool {
        guard asked[member] == nil else { return false }
        if let last = last[member], now < last + Self.pace { return false }
        last[member] = now
        asked[member] = written
        return true
    }

    mutating func end(_ member: Int, isReached: Bool) {
        guard let mark = asked.removeValue(forKey: member), isReached else { return }
        reached[member] = max(mark, reached[member] ?? 0)
    }
}
