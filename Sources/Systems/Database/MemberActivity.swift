/// CPU and disk counters of a database member. Comparing two readings distinguishes a slow member from a frozen one.
package struct MemberActivity: Sendable, Equatable, Codable {
    package enum Scope: String, Sendable, Codable {
        /// The threads that apply replicated transactions. They use almost no CPU or disk while they are blocked.
        case appliers
        /// The server and its child processes, which use some CPU and disk even when idle.
        case server

        /// Milliseconds of CPU time per second that count as work.
        fileprivate var minimumCPURate: Int { self == .appliers ? 2 : 100 }
        fileprivate var minimumByteRate: Int { self == .appliers ? 16 << 10 : 128 << 10 }
    }

    /// The smallest change in CPU time that counts as work. Less may be rounding, since the kernel counts in steps of
    /// 10 ms.
    private static let minimumMilliseconds = 30

    package var scope: Scope
    package var cpuMilliseconds: Int
    package var diskBytes: Int
    /// The rows that InnoDB has yet to roll back. Appliers may have to wait for that.
    package var rowsToUndo = 0

    package init(_ scope: Scope, cpuMilliseconds: Int = 0, diskBytes: Int = 0) {
        self.scope = scope
        self.cpuMilliseconds = cpuMilliseconds
        self.diskBytes = diskBytes
    }

    /// Whether the counters changed enough to count as progress. A decrease counts too, since it means a process ended.
    func showsWork(since earlier: MemberActivity, over seconds: Int) -> Bool {
        let minimumCPU = max(Self.minimumMilliseconds, scope.minimumCPURate * seconds)
        return scope != earlier.scope || rowsToUndo != earlier.rowsToUndo
            || abs(cpuMilliseconds - earlier.cpuMilliseconds) >= minimumCPU
            || abs(diskBytes - earlier.diskBytes) >= scope.minimumByteRate * seconds
    }
}

/// Measures how long a database member with pending work has made no progress. It performs no I/O.
package struct MemberProgress: Sendable {
    private struct Reading {
        var time: Int
        var unit: HostDatabase.Unit
        var change: Int?
        var activity: MemberActivity?
    }

    /// The seconds over which small amounts of work are added up. After that, a new baseline is taken.
    private static let window = 10

    private var baseline: Reading?
    private var progressAt = 0

    package init() {}

    /// Compares a database member's activity with earlier readings to find how long it has made no progress.
    ///
    /// - Parameter now: the seconds on a monotonic clock.
    /// - Returns: the member with ``HostDatabase/idleSeconds`` set and its activity counters removed.
    package mutating func measure(_ member: HostDatabase, now: Int) -> HostDatabase {
        var measured = member
        measured.activity = nil
        guard member.hasWork else {
            baseline = nil
            return measured
        }
        let reading = Reading(
            time: now,
            unit: member.unit,
            change: member.live?.position.change,
            activity: member.activity
        )
        if let earlier = baseline, !Self.hasProgressed(from: earlier, to: reading) {
            let isOutdated = earlier.activity == nil || now - earlier.time >= Self.window
            if isOutdated, reading.activity != nil { baseline = reading }
        } else {
            baseline = reading
            progressAt = now
        }
        measured.idleSeconds = now - progressAt
        return measured
    }

    private static func hasProgressed(from earlier: Reading, to later: Reading) -> Bool {
        if later.unit != earlier.unit || later.change != earlier.change { return true }
        guard let before = earlier.activity, let after = later.activity else { return false }
        return after.showsWork(since: before, over: max(1, later.time - earlier.time))
    }
}
