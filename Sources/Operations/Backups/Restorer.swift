import DataStores
import EngineTypes
import Estate
import FoundationEssentials
package import Planning
import Synchronization
package import Systems

/// Runs restores in parallel. Each host takes the next restore that it can perform.
package struct Restorer: Sendable {
    private let follower: BackupFollower
    private let isAll: Bool
    private let report: Reporter
    var replayAdvice: String?

    /// Creates a restorer that runs its jobs through `follower`.
    ///
    /// - Parameter isAll: whether to skip items that already exist instead of failing.
    package init(_ follower: BackupFollower, isAll: Bool, report: @escaping Reporter) {
        self.follower = follower
        self.isAll = isAll
        self.report = report
    }

    /// Distributes the restores over the hosts and waits until they have finished.
    ///
    /// - Parameters:
    ///   - hosts: the hosts that are available for restores.
    ///   - first: the estate's first host, which restores the registry and the certificates.
    package func run(_ restores: [BackupRestore], on hosts: [HostBackups], first: String?) async throws {
        let queue = RestoreQueue(restores, hosts: hosts)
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
            await report("not started: \(rest.joined(separator: ", ")); run the same command to restore the rest")
            throw left
        }
        let rest = queue.rest.map {
            Failure(.refused, "no host can restore \($0.item) now", next: "run `trivet status` to see what is wrong")
        }
        guard failures.isEmpty, rest.isEmpty else { throw Failures(all: failures + rest) }
    }

    private func perform(_ restore: BackupRestore, on host: String) async throws {
        let record = try await follower.perform(.restore(restore), on: host)
        if isAll, record.status == BackupCommands.Status.present {
            return await report("\(restore.item) already exists and was skipped")
        }
        if record.status == BackupCommands.Status.present { throw Self.taken(restore, on: record.host) }
        // If a point-in-time restore fails, suggest restoring the backup alone, because a replayed transaction may be
        // the cause.
        let log: String = restore.item.kind == .postgres ? "write-ahead log" : "binary log"
        let plain = "pass --at the backup's exact time from `trivet backup list` to skip replaying the \(log)"
        try record.check(next: restore.until == nil ? nil : replayAdvice ?? plain)
        let time = record.ended.map { " in \(Age.text(Int($0.timeIntervalSince(record.began))))" } ?? ""
        await report(Self.outcome(of: restore) + time)
        if restore.item.kind.isHostData, let place = record.words.split(separator: "\n").last {
            await report("\(place) on \(host)".visible)
        }
        guard let warnings = record.warnings else { return }
        for warning in warnings { await report("warning: \(restore.item): \(warning)".visible) }
        let dump = Command(
            BackupsSystem.program,
            ["dump", String(restore.snapshot.id.prefix(8)), "/\(restore.snapshot.folder)"]
        )
        await report("The definitions are in the backup: trivet host shell \(host) -- \(dump)".visible)
    }

    static func outcome(of restore: BackupRestore) -> String {
        let what = [restore.table, restore.path].compactMap { $0.map { "\($0) of " } }.joined() + "\(restore.item)"
        let place = restore.isInPlace == true ? " in place, with the previous version kept as" : " as"
        return "\(what) is restored\(restore.into.isEmpty ? "" : "\(place) \(restore.into)")"
    }

    static func taken(_ restore: BackupRestore, on host: String) -> Failure {
        let verb = (restore.item.replaceableStore ?? VolumeStore()).command
        let table = restore.table.map { " --table \($0)" } ?? ""
        let replace = "`trivet \(verb) replace \(restore.item.volume) \(restore.into)\(table)` puts it into place"
        return Failure(
            .refused,
            "\(restore.into) already exists",
            host: host,
            next: "choose another name with --as NAME"
                + (restore.path == nil && restore.into != restore.item.volume ? "; \(replace)" : "")
        )
    }
}

/// The restores that no host has started yet.
private final class RestoreQueue: Sendable {
    private let all: Mutex<[BackupRestore]>
    private let hosts: [HostBackups]

    init(_ all: [BackupRestore], hosts: [HostBackups]) {
        self.all = Mutex(all)
        self.hosts = hosts
    }

    var rest: [BackupRestore] { all.withLock { $0 } }

    /// Removes and returns the first restore that the host can perform.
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
