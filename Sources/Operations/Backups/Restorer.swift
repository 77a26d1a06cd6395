import DataStores
import EngineTypes
import Estate
import FoundationEssentials
package import Planning
import Synchronization
package import Systems

/// Restores side by side: each host takes the next that it can do.
package struct Restorer: Sendable {
    private let follower: BackupFollower
    private let isAll: Bool
    private let report: Reporter

    /// - Parameter isAll: whether what is there already needs no restoring.
    package init(_ follower: BackupFollower, isAll: Bool, report: @escaping Reporter) {
        self.follower = follower
        self.isAll = isAll
        self.report = report
    }

    /// - Parameters:
    ///   - hosts: those that can do it.
    ///   - first: the estate's first host, which keeps what is there once.
    package func run(_ restores: [BackupRestore], on hosts: [HostBackups], first: String?) async throws {
        let queue = RestoreQueue(restores, hosts: Set(hosts.map(\.host)))
        let failures = await withTaskGroup(of: [Failure].self) { group in
            for host in hosts {
                group.addTask {
                    var failures: [Failure] = []
                    while let restore = queue.next(for: host, isFirst: host.host == first) {
                        do { try await perform(restore, on: host.host) } catch {
                            let failure = Failure.of(error, while: "restoring \(restore.item)")
                            failures.append(failure)
                            if failure.kind == .interrupted { break }
                        }
                    }
                    return failures
                }
            }
            return await group.reduce(into: []) { $0 += $1 }
        }
        if let left = failures.first(where: { $0.kind == .interrupted }) {
            let rest = queue.rest.map { "\($0.item)" }
            guard !rest.isEmpty else { throw left }
            await report("not begun: \(rest.joined(separator: ", ")); the same command restores what is not there yet")
            throw left
        }
        let rest = queue.rest.map {
            Failure(.refused, "no host can restore \($0.item) now", next: "`trivet status` tells what is wrong")
        }
        guard failures.isEmpty, rest.isEmpty else { throw Failures(all: failures + rest) }
    }

    private func perform(_ restore: BackupRestore, on host: String) async throws {
        let record = try await follower.perform(.restore(restore), on: host)
        if isAll, record.status == BackupCommands.Status.present {
            return await report("\(restore.item) is there: left as it is")
        }
        if record.status == BackupCommands.Status.present { throw Self.taken(restore, on: record.host) }
        // What stands in the way may be a change, and not the backup.
        let plain = "--at with a backup's own time, as `trivet backup list` has it, adds no changes to it"
        try record.check(next: restore.until == nil ? nil : plain)
        let time = record.ended.map { " in \(Age.text(Int($0.timeIntervalSince(record.began))))" } ?? ""
        let what = [restore.table, restore.path].compactMap { $0.map { "\($0) of " } }.joined() + "\(restore.item)"
        let place = restore.isInPlace == true ? " in its place; what was there is" : " as"
        await report("\(what) is restored\(restore.into.isEmpty ? "" : "\(place) \(restore.into)")\(time)")
        guard let warnings = record.warnings else { return }
        for warning in warnings { await report("warning: \(restore.item): \(warning)".visible) }
        let dump = Command(
            BackupsSystem.program,
            ["dump", String(restore.snapshot.id.prefix(8)), "/\(restore.snapshot.folder)"]
        )
        await report("The definitions are in the backup: trivet host shell \(host) -- \(dump)".visible)
    }

    private static func taken(_ restore: BackupRestore, on host: String) -> Failure {
        let verb = (restore.item.store ?? VolumeStore()).command
        let table = restore.table.map { " --table \($0)" } ?? ""
        let replace = "`trivet \(verb) replace \(restore.item.volume) \(restore.into)\(table)` puts it into place"
        return Failure(
            .refused,
            "there is something called \(restore.into) already",
            host: host,
            next: "--as NAME gives it another name"
                + (restore.path == nil && restore.into != restore.item.volume ? "; \(replace)" : "")
        )
    }
}

/// What is still to be restored.
private final class RestoreQueue: Sendable {
    private let all: Mutex<[BackupRestore]>
    private let hosts: Set<String>

    init(_ all: [BackupRestore], hosts: Set<String>) {
        self.all = Mutex(all)
        self.hosts = hosts
    }

    var rest: [BackupRestore] { all.withLock { $0 } }

    /// The first that the host can do.
    func next(for host: HostBackups, isFirst: Bool) -> BackupRestore? {
        all.withLock { all in
            let index = all.firstIndex { restore in
                restore.item.store?.canRun(restore, on: host, among: hosts)
                    ?? (isFirst && [.registry, .certificates].contains(restore.item.kind))
            }
            return index.map { all.remove(at: $0) }
        }
    }
}
