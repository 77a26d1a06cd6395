/// Counters of the work that a member has done. Two readings tell a slow member from a frozen one.
package struct MemberActivity: Sendable, Equatable, Codable {
    package enum Scope: String, Sendable, Codable {
        /// The threads that apply changes. They use almost nothing while they are blocked.
        case appliers
        /// The server and its child processes, which use a little even when they only wait.
        case server

        /// Milliseconds of CPU time per second that count as work.
        fileprivate var minimumCPURate: Int { self == .appliers ? 2 : 100 }
        fileprivate var minimumByteRate: Int { self == .appliers ? 16 << 10 : 128 << 10 }
    }

    /// The kernel counts CPU time in steps of 10 ms, so a smaller difference may be rounding.
    private static let minimumMilliseconds = 30

    package var scope: Scope
    package var cpuMilliseconds: Int
    package var diskBytes: Int
    /// The rows that InnoDB has yet to roll back. Appliers may have to wait for that.
    package var rowsToUndo: Int

    package init(_ scope: Scope, cpuMilliseconds: Int = 0, diskBytes: Int = 0, rowsToUndo: Int = 0) {
        self.scope = scope
        self.cpuMilliseconds = cpuMilliseconds
        self.diskBytes = diskBytes
        self.rowsToUndo = rowsToUndo
    }

    /// The counters fall when a process ends, which is progress too.
    func showsWork(since earlier: MemberActivity, over seconds: Int) -> Bool {
        let minimumCPU = max(Self.minimumMilliseconds, scope.minimumCPURate * seconds)
        return scope != earlier.scope || rowsToUndo != earlier.rowsToUndo
            || abs(cpuMilliseconds - earlier.cpuMilliseconds) >= minimumCPU
            || abs(diskBytes - earlier.diskBytes) >= scope.minimumByteRate * seconds
    }
}

/// Measures for how long a member with work to do has made no progress. Pure.
package struct MemberProgress: Sendable {
    private struct Reading {
        var time: Int
        var unit: HostDatabase.Unit
        var change: Int?
        var activity: MemberActivity?
    }

    /// Slow work adds up over so many seconds. After a longer pause, the comparison begins anew.
    private static let window = 10

    private var baseline: Reading?
    private var progressAt = 0

    package init() {}

    /// - Parameter now: seconds on a clock that only goes forward.
    /// - Returns: the member with ``HostDatabase/idleSeconds`` in the place of its counters.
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
