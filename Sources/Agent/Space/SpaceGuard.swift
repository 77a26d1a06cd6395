import Estate
import FoundationEssentials
import Logging
import Platform
import Systems
import Timeouts

/// Monitors disk usage on this host. Above the threshold it removes old logs, the build cache and unused images, in
/// that order, until there is enough free space. It never removes volumes or containers.
actor SpaceGuard: CancellableService {
    struct Totals: Sendable, Equatable {
        var images = 0
        var bytes = 0
    }

    private static let files = "ceph"

    let pruner: ImagePruner
    let rules: SpaceRules
    private let probe: any DiskProbe
    private let dependencies: Dependencies
    private let journal: Journal
    private let logger: Logger

    /// The operations other than image removal, which tests can replace.
    struct Dependencies: Sendable {
        var pruneLogs: @Sendable () async throws -> Int
        var pruneBuilds: @Sendable () async throws -> Int
        /// Returns the usage of the whole Ceph cluster, or nil if there is no cluster or it does not respond.
        var files: @Sendable () async -> Amount?
    }

    private var samples: [String: [FillSample]] = [:]
    private var nextSample = Date.distantPast
    private var nextTidying = Date.distantPast
    private var reportedFullDisks: Set<String> = []
    private var hindrance: String?
    private(set) var totals = Totals()

    init(
        pruner: ImagePruner,
        rules: SpaceRules,
        probe: any DiskProbe,
        dependencies: Dependencies,
        journal: Journal,
        logger: Logger
    ) {
        self.pruner = pruner
        self.rules = rules
        self.probe = probe
        self.dependencies = dependencies
        self.journal = journal
        self.logger = logger
    }

    func work() async {
        repeat { await pass() } while await pause()
    }

    private func pause() async -> Bool { (try? await TaskClock.sleep(for: .seconds(30))) != nil }

    func pass() async {
        let disks = await probe.disks()
        await sample(disks)
        let full = disks.filter(isFull)
        reportedFullDisks.formIntersection(full.map(\.path))
        if full.isEmpty { hindrance = nil }
        guard !full.isEmpty, TaskClock.date >= nextTidying else { return }
        for disk in full { await tidy(disk) }
        // If the cleanup did not free enough, wait five minutes instead of retrying every 30 seconds.
        let stays = await probe.disks().filter(isFull)
        nextTidying = stays.isEmpty ? .distantPast : TaskClock.date.addingTimeInterval(300)
        for disk in stays where reportedFullDisks.insert(disk.path).inserted { await reportStillFull(disk) }
    }

    private func isFull(_ disk: WatchedDisk) -> Bool { disk.status.fullness >= rules.tidyAt }

    private func tidy(_ disk: WatchedDisk) async {
        if disk.hasLogs { await prune(JournalEntry.What.logsPruned, on: disk, dependencies.pruneLogs) }
        guard disk.hasImages, await isStillFull(disk) else { return }
        await prune(JournalEntry.What.buildCachePruned, on: disk, dependencies.pruneBuilds)
        hindrance = nil
        do { try await removeImages(on: disk) } catch {
            hindrance = "\(error)"
            logger.warning("cannot remove unused images", metadata: ["problem": "\(error)"])
        }
    }

    private func prune(_ what: String, on disk: WatchedDisk, _ body: @Sendable () async throws -> Int) async {
        do {
            let bytes = try await body()
            if bytes > 0 { await note(what, subject: disk.path, bytes: bytes, of: disk) }
        } catch {
            logger.warning("a disk cleanup task failed", metadata: ["chore": "\(what)", "problem": "\(error)"])
        }
    }

    /// Removes unused images one by one. It lists them again each time, because one may have come into use.
    private func removeImages(on disk: WatchedDisk) async throws {
        var kept: Set<String> = []
        while !Task.isCancelled, let before = await current(disk), isFull(before) {
            let images = try await pruner.unneeded(grace: rules.grace)
            guard let image = images.first(where: { !kept.contains($0.id) }) else { return }
            kept.insert(image.id)
            guard try await pruner.remove(image) else { continue }
            let after = await current(disk) ?? before
            totals.images += 1
            await note(
                JournalEntry.What.imageRemoved,
                subject: image.name,
                bytes: max(0, before.space.used - after.space.used),
                of: before
            )
        }
    }

    private func current(_ disk: WatchedDisk) async -> WatchedDisk? {
        await probe.disks().first { $0.path == disk.path }
    }

    private func isStillFull(_ disk: WatchedDisk) async -> Bool { await current(disk).map(isFull) ?? false }

    private func note(_ what: String, subject: String, bytes: Int, of disk: WatchedDisk) async {
        totals.bytes += bytes
        let freed = "\(ByteCount.text(bytes)) freed"
        await journal.note(
            what: what,
            subject: subject,
            detail: "\(freed); \(disk.path) was \(disk.status.fullnessText)"
        )
    }

    private func reportStillFull(_ disk: WatchedDisk) async {
        let why = hindrance.map { "; cannot remove unused images: \($0)" } ?? "; nothing else is safe to remove"
        await journal.note(
            what: JournalEntry.What.diskStaysFull,
            subject: disk.path,
            detail: "\(disk.status.fullnessText)\(why)"
        )
    }
}

/// Disk usage reports and forecasts.
extension SpaceGuard {
    /// Returns the current usage of each disk and, from the hourly samples, a forecast of when it will be full.
    func status() async -> SpaceStatus {
        let disks = await probe.disks().map { disk in
            DiskStatus(
                path: disk.path,
                space: disk.space,
                inodes: disk.inodes,
                fullAt: forecast(disk.path, disk.space, disk.space.total)
            )
        }
        return SpaceStatus(disks: disks, rules: rules, hindrance: hindrance)
    }

    /// Forecasts when Ceph will be too full to accept writes.
    func cephFullAt(_ status: StorageStatus?) -> Date? {
        guard let space = status?.space else { return nil }
        return forecast(Self.files, space, status?.limit ?? space.total)
    }

    private func forecast(_ name: String, _ space: Amount, _ limit: Int) -> Date? {
        Forecast.full(samples[name] ?? [], used: space.used, limit: limit, now: TaskClock.date)
    }

    private func sample(_ disks: [WatchedDisk]) async {
        guard TaskClock.date >= nextSample else { return }
        nextSample = TaskClock.date.addingTimeInterval(3600)
        var fills = disks.reduce(into: [:]) { $0[$1.path] = $1.space.used }
        fills[Self.files] = await dependencies.files()?.used
        // Writing samples fails on a full disk. That only affects the forecast, so the error is just logged.
        await Logger.agent.attempt("recording disk usage") { try await journal.note(fills: fills) }
        samples = (try? await journal.fills()) ?? samples
        try? await pruner.look()
    }
}
