import Escaping
import Synchronization

/// The work that a process and its descendants have done so far, according to `/proc`.
struct ProcessActivity: Sendable, Equatable {
    /// The minimum rates of CPU use and I/O that count as progress. An idle program's timers and keep-alive messages
    /// stay below them.
    private static let minimumCPUShare = 0.002
    private static let minimumBytesPerSecond = 1024.0

    var cpuSeconds = 0.0
    /// The bytes read and written, through files and pipes alike.
    var bytes = 0.0

    /// Whether the counters changed by more than an idle program's would. A decrease counts too, because it means that
    /// a process has left the tree.
    func showsProgress(since earlier: ProcessActivity, over seconds: Double) -> Bool {
        abs(cpuSeconds - earlier.cpuSeconds) > Self.minimumCPUShare * seconds
            || abs(bytes - earlier.bytes) > Self.minimumBytesPerSecond * seconds
    }

    /// Sums the counters of a process and its descendants. Short-lived children count too, because the kernel adds a
    /// finished child's counters to its parent's.
    static func of(tree root: Int32) -> ProcessActivity {
        let ids = ((try? FileSystem.names(in: "/proc")) ?? []).compactMap { Int32($0) }
        let all = ids.compactMap { ProcessEntry(id: $0) }
        var children = Dictionary(grouping: all, by: \.parent)
        var pending = all.filter { $0.id == root }
        var total = ProcessActivity()
        while let process = pending.popLast() {
            total.cpuSeconds += process.cpuSeconds
            total.bytes += transferredBytes(in: "/proc/\(process.id)/io")
            pending += children.removeValue(forKey: process.id) ?? []
        }
        return total
    }

    private static func transferredBytes(in path: String) -> Double {
        let lines = (HostFile.text(path) ?? "").splitBytes(at: "\n").map { $0.splitBytes(at: ": ") }
        return lines.filter { $0.count == 2 && ["rchar", "wchar"].contains($0[0]) }
            .compactMap { Double($0[1]) }.reduce(0, +)
    }
}

/// Some fields of `/proc/ID/stat`.
private struct ProcessEntry {
    private static let ticksPerSecond = 100.0
    /// The indices of the CPU time fields in `/proc/PID/stat` (`utime`, `stime`, `cutime` and `cstime`), counted from
    /// the field after the program's name.
    private static let timeFields = 11...14

    let id: Int32
    let parent: Int32
    let cpuSeconds: Double

    init?(id: Int32) {
        // Split the fields only after the last `)`, because the program's name may contain spaces and parentheses.
        let fields = HostFile.text("/proc/\(id)/stat")?.splitBytes(at: ")").last?.splitBytes(at: " ") ?? []
        guard fields.count > Self.timeFields.upperBound, let parent = Int32(fields[1]) else { return nil }
        self.id = id
        self.parent = parent
        cpuSeconds = fields[Self.timeFields].compactMap { Double($0) }.reduce(0, +) / Self.ticksPerSecond
    }
}

/// Compares a running command's activity from one check to the next.
final class ActivityMonitor: Sendable {
    private let root = Mutex<Int32?>(nil)
    private let previous = Mutex<ProcessActivity?>(nil)

    func watch(process id: Int32) { root.withLock { $0 = id } }

    /// Whether the command has used CPU time or done I/O since the previous check. The first check of a process only
    /// records a baseline, and counts as progress.
    ///
    /// - Parameter seconds: the time since the previous check.
    func hasProgressed(over seconds: Double) async -> Bool {
        guard let id = root.withLock({ $0 }) else { return true }
        let current = await blocking { ProcessActivity.of(tree: id) }
        return previous.withLock { earlier in
            defer { earlier = current }
            return earlier.map { current.showsProgress(since: $0, over: seconds) } ?? true
        }
    }
}
