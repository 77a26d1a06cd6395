import Hosts
import Systems

/// Reads from `/proc` how much work MariaDB has done.
struct ActivityProbe {
    private static let millisecondsPerTick = 10
    /// The indexes of `utime` and `stime` in `/proc/PID/stat`, counted from the field after the program name.
    private static let timeFields = 11...12

    /// The prefix of every path that is read. It is empty except in tests.
    let root: String
    let server: Int

    /// Measures the server and its child processes, in which state transfers and crash recovery run.
    func wholeServer() -> MemberActivity { total(.server, of: tree(of: server).map { "\(root)/proc/\($0)" }) }

    /// Measures the MariaDB threads that apply replicated changes. Threads that serve reads are excluded, because a
    /// member whose replication is frozen may still serve reads and would look active.
    func appliers(_ threads: ServerThreads) -> MemberActivity {
        // Measure the whole server during a schema change, because InnoDB's own threads do some of that work.
        if let statement = threads.statement, statement.isSchemaChange, !statement.isWaiting { return wholeServer() }
        var activity = total(.appliers, of: threads.ids.map { "\(root)/proc/\(server)/task/\($0)" })
        activity.rowsToUndo = threads.rowsToUndo
        return activity
    }

    private func tree(of process: Int) -> [Int] {
        let tasks = "\(root)/proc/\(process)/task"
        let lists = ((try? FileSystem.names(in: tasks)) ?? []).compactMap { HostFile.text("\(tasks)/\($0)/children") }
        let children = lists.flatMap { $0.split(separator: " ") }.compactMap { Int($0) }
        return [process] + children.flatMap { tree(of: $0) }
    }

    private func total(_ scope: MemberActivity.Scope, of directories: [String]) -> MemberActivity {
        directories.reduce(into: MemberActivity(scope)) { total, directory in
            total.cpuMilliseconds += Self.ticks(in: HostFile.text("\(directory)/stat") ?? "") * Self.millisecondsPerTick
            total.diskBytes += Self.diskBytes(in: HostFile.text("\(directory)/io") ?? "")
        }
    }

    private static func ticks(in stat: String) -> Int {
        let fields = stat.split(separator: ")").last?.split(separator: " ") ?? []
        guard fields.count > timeFields.upperBound else { return 0 }
        return fields[timeFields].compactMap { Int($0) }.reduce(0, +)
    }

    private static func diskBytes(in counters: String) -> Int {
        let lines = counters.split(separator: "\n").filter { $0.hasPrefix("read_bytes") || $0.hasPrefix("write_bytes") }
        return lines.compactMap { line in Int(line.drop { !$0.isNumber }) }.reduce(0, +)
    }
}
