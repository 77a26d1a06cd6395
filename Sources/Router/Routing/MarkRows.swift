import NIOCore

/// Allocates rows of the `trivet_writes` table to one event loop's sessions, and schedules the table's maintenance. A
/// session updates its row with each write, so that the router can tell whether an interrupted write committed.
struct MarkRows {
    /// The last allocated row ID. It starts at random to avoid the rows of other event loops and earlier router
    /// processes.
    private var next = UInt64.random(in: 1..<(1 << 44)) << 20
    private var free: [UInt64] = []
    private var number: UInt64 = 0
    private var missing: Set<String> = []
    private var made: [String: NIODeadline] = [:]
    private var tidied: [String: NIODeadline] = [:]

    mutating func takeRow() -> UInt64 {
        if let row = free.popLast() { return row }
        next += 1
        return next
    }

    /// Returns a new serial number that identifies a write in the `trivet_writes` table. All sessions share the
    /// counter, because rows are reused, and a number left by a previous session must never match a new write.
    mutating func nextNumber() -> UInt64 {
        number += 1
        return number
    }

    mutating func giveBack(_ row: UInt64) { free.append(row) }

    mutating func isMissing(in database: String) { missing.insert(database) }

    /// Returns the statement that creates or prunes the database's `trivet_writes` table, if either is due.
    mutating func dueMaintenance(in database: String, now: NIODeadline = .now()) -> String? {
        if missing.remove(database) != nil, made[database].map({ now - $0 > .minutes(1) }) ?? true {
            made[database] = now
            return WriteMark.make(in: database)
        }
        guard tidied[database].map({ now - $0 > .hours(1) }) ?? true else { return nil }
        tidied[database] = now
        return WriteMark.tidy(database)
    }
}
