import Estate
import FoundationEssentials
import Logging
import Systems
import Timeouts

/// Purges the trash, applies quotas and takes snapshots. With Ceph only the Swarm leader's agent does this.
/// With the `directory` engine each host purges its own trash.
struct VolumeMaintenance: CancellableService {
    let files: VolumeFiles
    let trash: VolumeTrash
    let journal: Journal
    let logger: Logger
    let full: ObservableValue<[FullVolume]>
    let leader: LeaderTask
    /// The registry's size and quota. Only the Swarm leader's agent knows them.
    var registryUsage = ObservableValue<VolumeFiles.Measure?>(nil)
    /// Returns the snapshots that copies of stacks read.
    var usedSnapshots: @Sendable () async throws -> Set<String> = { [] }

    func work() async {
        await withDiscardingTaskGroup { group in
            group.addTask { while await pause(.seconds(30)) { await pass() } }
            // Purging a large volume is slow, so it runs separately from quotas and snapshots.
            group.addTask { while await pause(.seconds(300)) { await empty() } }
        }
    }

    private func pause(_ duration: Duration) async -> Bool { (try? await TaskClock.sleep(for: duration)) != nil }

    func pass() async {
        await leader.runOnce("maintaining volumes", leading: maintain, following: { forget() })
    }

    private func forget() {
        full.put([])
        registryUsage.put(nil)
    }

    private func maintain() async {
        guard let config = try? files.config(), config.engine == .ceph else { return forget() }
        await logger.attempt("keeping the automatic snapshots") {
            try await PastKeeper(files: files, journal: journal, used: usedSnapshots).pass()
        }
        var filled: [FullVolume] = []
        await logger.attempt("measuring volumes") {
            let seen = try await files.measure(within: 60)
            filled += seen.compactMap { FullVolume($0.key, size: $0.value.size, quota: $0.value.quota) }
            try await setQuotas(config, seen)
        }
        await logger.attempt("measuring the registry") {
            guard let registry = config.registry, let seen = try await files.measureRegistry(within: 60) else {
                return registryUsage.put(nil)
            }
            registryUsage.put(seen.files)
            filled += [FullVolume(nil, size: seen.files.size, quota: seen.files.quota)].compactMap(\.self)
            guard !Self.isKept(seen.files.quota, registry, of: seen.total) else { return }
            try await files.setRegistryQuota(bytes: registry.quota(of: seen.total))
        }
        full.put(filled.sorted { ($0.name ?? "") < ($1.name ?? "") })
        await logger.attempt("creating snapshots") { try await makeSnapshots(config) }
    }

    func empty() async {
        guard let config = try? files.config() else { return }
        let isMine = if config.engine == .directory { true } else { await leader.isLeader() }
        if isMine { await logger.attempt("purging the trash") { try await trash.purge() } }
        await logger.attempt("deleting the local volumes from before Ceph") { try await trash.purgeLocalFiles() }
    }

    /// Applies quotas that were changed or added in the estate file after the volume was created.
    private func setQuotas(_ config: VolumeConfig, _ seen: [String: VolumeFiles.Measure]) async throws {
        for (name, entry) in config.volumes.sorted(by: { $0.key < $1.key }) {
            guard let quota = entry.quota, let measure = seen[name], !Self.isSame(measure.quota, quota) else {
                continue
            }
            try await files.setQuota(name, bytes: quota)
        }
    }

    /// Whether the registry's current quota can stay. The default quota is a share of the capacity, which varies
    /// slightly with usage, so it may be off by 10 %.
    static func isKept(_ seen: Int?, _ registry: VolumeConfig.Registry, of total: Int) -> Bool {
        let quota = registry.quota(of: total)
        if registry.quota == nil, let seen, abs(seen - quota) < quota / 10 { return true }
        return isSame(seen, quota)
    }

    /// Compares quotas with a tolerance, because CephFS rounds them by up to 4 MiB.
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
            let work = SnapshotRotation.work(existing: existing[name] ?? [], schedule: schedule, now: TaskClock.date)
            do {
                if let made = work.make { try await files.makeSnapshot(made, of: name) }
                for old in work.remove { try await files.removeSnapshot(old, of: name) }
            } catch {
                // A failure on one volume must not prevent the snapshots of the others.
                await journal.note(
                    what: JournalEntry.What.snapshotFailed,
                    subject: name,
                    detail: VolumeController.line(error)
                )
            }
        }
    }
}
