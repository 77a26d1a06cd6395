import Estate
import FoundationEssentials
import Logging
import ServiceLifecycle
import Systems

/// What must be done once and not by every host: purging, quotas of the estate, scheduled snapshots. The agent beside the
/// Swarm's leader does it; where each host has volumes of its own, each does it.
struct VolumeChores: Service {
    let files: VolumeFiles
    let trash: VolumeTrash
    let journal: Journal
    let logger: Logger
    let full: NewsBoard<[FullVolume]>
    let leader: LeaderTask
    var now: @Sendable () -> Date = { Date() }
    var clock: any Clock<Duration> = ContinuousClock()

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { while await pause(.seconds(30)) { await pass() } }
                // What is large takes long to purge; quotas and snapshots do not wait for it.
                group.addTask { while await pause(.seconds(300)) { await empty() } }
            }
        }
    }

    private func pause(_ duration: Duration) async -> Bool { (try? await clock.sleep(for: duration)) != nil }

    func pass() async {
        await leader.runOnce("maintaining volumes", leading: maintain, following: { full.put([]) })
    }

    private func maintain() async {
        guard let config = try? files.config(), config.engine == .ceph else { return full.put([]) }
        var filled: [FullVolume] = []
        await logger.attempt("measuring volumes") {
            let seen = try await files.measure(within: 60)
            filled += seen.compactMap { FullVolume($0.key, size: $0.value.size, quota: $0.value.quota) }
            try await setQuotas(config, seen)
        }
        await logger.attempt("measuring the registry") {
            guard let registry = config.registry, let seen = try await files.measureRegistry(within: 60) else { return }
            filled += [FullVolume(nil, size: seen.files.size, quota: seen.files.quota)].compactMap(\.self)
            guard !Self.isKept(seen.files.quota, registry, of: seen.total) else { return }
            try await files.setRegistryQuota(bytes: registry.quota(of: seen.total))
        }
        full.put(filled.sorted { ($0.name ?? "") < ($1.name ?? "") })
        await logger.attempt("making snapshots") { try await makeSnapshots(config) }
    }

    func empty() async {
        guard let config = try? files.config() else { return }
        let isMine = if config.engine == .directory { true } else { await leader.isLeader() }
        if isMine { await logger.attempt("purging the trash") { try await trash.purge() } }
    }

    /// A quota that changed in the estate, or one that was not there yet when the volume was made.
    private func setQuotas(_ config: VolumeConfig, _ seen: [String: VolumeFiles.Measure]) async throws {
        for (name, entry) in config.volumes.sorted(by: { $0.key < $1.key }) {
            guard let quota = entry.quota, let measure = seen[name], !Self.isSame(measure.quota, quota) else {
                continue
            }
            try await files.setQuota(name, bytes: quota)
        }
    }

    /// A share of what the disks hold moves a little with what lies on them.
    static func isKept(_ seen: Int?, _ registry: VolumeConfig.Registry, of total: Int) -> Bool {
        let quota = registry.quota(of: total)
        if registry.quota == nil, let seen, abs(seen - quota) < quota / 10 { return true }
        return isSame(seen, quota)
    }

    /// CephFS rounds quotas, by up to 4 MiB.
    static func isSame(_ seen: Int?, _ wanted: Int) -> Bool {
        guard let seen else { return false }
        return seen == wanted || (wanted >= 4 << 20 && abs(seen - wanted) < 4 << 20)
    }

    private func makeSnapshots(_ config: VolumeConfig) async throws {
        let schedules = config.volumes.compactMapValues(\.snapshots)
        guard !schedules.isEmpty else { return }
        let existing = try await files.snapshots(within: 60)
        let present = try await files.list(within: 60)
        for (name, schedule) in schedules.sorted(by: { $0.key < $1.key }) where present.contains(name) {
            let work = SnapshotRota.work(existing: existing[name] ?? [], schedule: schedule, now: now())
            do {
                if let made = work.make { try await files.makeSnapshot(made, of: name) }
                for old in work.remove { try await files.removeSnapshot(old, of: name) }
            } catch {
                // One volume's trouble must not cost the others their snapshots.
                await journal.note(
                    what: JournalEntry.What.snapshotFailed,
                    subject: name,
                    detail: VolumeKeeper.line(error)
                )
            }
        }
    }
}
