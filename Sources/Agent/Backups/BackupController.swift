import DataStores
import Engines
import Estate
import FoundationEssentials
@unsafe @preconcurrency import Glibc
import Hosts
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// A peer's backup report. `answer` is nil if the peer did not respond.
struct PeerBackups {
    var name: String
    var answer: HostBackups?
}

/// Schedules backups. The agent on the Swarm leader assigns jobs to hosts with ``BackupSchedule``. A new leader
/// continues from the contents of the repository.
actor BackupController: Service {
    struct Dependencies: Sendable {
        var leader: LeaderTask
        var isWriter: @Sendable () async -> Bool

        /// Returns the number of Swarm services, or nil if the host's Docker cannot report it.
        var services: @Sendable () async -> Int?

        var others: @Sendable () async -> [PeerBackups]
        var start: @Sendable (BackupJob, String) async -> Void
        /// Requests that every host remove the repository locks of its dead processes.
        var removeStaleLocks: @Sendable () async -> Void = {}
        /// Makes the snapshots from which the next backups of these volumes are read.
        var freeze: @Sendable ([BackupItem]) async -> Void = { _ in }
        /// Returns the backups that must wait for a swap of their data.
        var suspensions: @Sendable () async -> [BackupSuspension] = { [] }
        /// Names the data of the running services that these settings do not cover.
        var unsaved: @Sendable (BackupSettings) async -> [String] = { _ in [] }
        var repository = RepositoryReader()
        var stores = AllStores.all
    }

    private static let idlePause = Duration.seconds(30)

    nonisolated let health = ObservableValue(SystemHealth())
    /// The time of each item's latest backup, for the metrics.
    nonisolated let times = ObservableValue<[BackupItem: Date]>([:])
    /// The service that lists this host's items. It must run beside the controller.
    nonisolated let inventories: StoreInventories
    private let runner: BackupRunner
    private let dependencies: Dependencies
    private let wake = WakeSignal()
    private var wishes: [BackupItem: Date] = [:]
    private var listing: HostBackups.RepositoryListing?
    /// Whether to retry a failed read of the repository before reporting it, because the operator requested a backup.
    private var retriesReading = false
    /// The partial backups that hosts had reported when the repository was last read.
    private var knownPartials: [BackupRecord] = []
    private var lastLockRequest: TaskClock.Instant?
    private var frozen: [BackupItem: Date] = [:]
    private var place = ""
    private var registryExists: Timestamped<Bool>?
    /// When each item that is offered only while its service runs was first seen on this host.
    private var offeredSince: [String: Date] = [:]
    private var knownFailures: [BackupRecord] = []

    init(runner: BackupRunner, dependencies: Dependencies) {
        self.runner = runner
        self.dependencies = dependencies
        let stores: [any DataStore] = dependencies.stores
        inventories = StoreInventories(host: runner.host, kinds: stores.map { $0.kind }) { (kind: BackupItem.Kind) in
            guard let settings = runner.settings(), let store = stores.first(where: { $0.kind == kind }) else {
                return nil
            }
            return await store.inventory(on: runner.storeHost, settings: settings)
        }
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var pause: Duration = Self.idlePause
            await self.dependencies.leader.run("scheduling backups") {
                try await SharedTimer.wait(for: self.wake, pause)
            } leading: {
                pause = await self.pass()
            } following: {
                pause = Self.idlePause
                await self.forget()
            }
        }
    }

    private func forget() {
        listing = nil
        frozen = [:]
        health.put(SystemHealth())
        times.put([:])
    }

    func wish(_ new: [HostBackups.BackupRequest], refreshing refresh: BackupRefresh) async {
        await request(refresh)
        // Clamp future times, which would make the item due again after every backup until then.
        for wish in new { wishes[wish.item] = min(wish.since, TaskClock.date) }
        if listing?.problem != nil { retriesReading = true }
        wake.raise()
    }

    private func request(_ refresh: BackupRefresh) async {
        guard !refresh.kinds.isEmpty, runner.settings() != nil else { return }
        if refresh.kinds.contains(.registry) { registryExists = nil }
        await inventories.refresh(refresh.kinds)
    }

    func own() async -> HostBackups {
        let leads = await dependencies.leader.isLeader()
        let records = await runner.records()
        await expireOffers(after: records)
        var lists = StoreInventories.Reading()
        if runner.settings() != nil { lists = await inventories.read() }
        let found: [StoreInventory] = dependencies.stores.compactMap { lists.inventories[$0.kind] }
        let offers: [BackupItem] = offered(in: found)
        var report = HostBackups(
            host: runner.host,
            offers: await offers + swarmOffered(),
            burden: (leads ? 1 : 0) + (await dependencies.isWriter() ? 2 : 0),
            records: records,
            wishes: wishes.map { HostBackups.BackupRequest(item: $0, since: $1) },
            listing: retriesReading ? nil : listing,
            changes: lists.inventories[.database]?.changesSince
        )
        report.offeredSince = offeredSince.isEmpty ? nil : offeredSince
        let undumped: [UndumpedServer] = found.flatMap { $0.undumped }
        report.undumped = undumped.isEmpty ? nil : undumped
        var unsaved: [String] = found.flatMap { $0.unsaved }
        if leads, let settings = runner.settings() { unsaved += await dependencies.unsaved(settings) }
        report.unsaved = unsaved.isEmpty ? nil : unsaved
        report.loadsBeside = true
        report.postgresChanges = lists.inventories[.postgres]?.changesSince
        report.refreshing = lists.refreshing.isEmpty ? nil : lists.refreshing.map { $0.rawValue }
        report.unlisted = lists.unlisted.isEmpty ? nil : lists.unlisted.map { $0.rawValue }
        // A manager that is cut off may still see a swap that has long finished.
        let suspensions: [BackupSuspension] = leads ? await dependencies.suspensions() : []
        report.suspensions = suspensions.isEmpty ? nil : suspensions
        return report
    }

    /// Lists an item's kind again when its job fails. Its service may just have been paused, or its data removed or
    /// renamed, which is not a problem.
    private func expireOffers(after records: [BackupRecord]) async {
        let failed: [BackupRecord] = records.filter { $0.problem != nil }
        let new: [BackupRecord] = failed.filter { !knownFailures.contains($0) }
        knownFailures = failed
        await request(BackupRefresh(new.compactMap { $0.job.item?.kind }))
    }

    func estate() async -> EstateBackups {
        async let others = dependencies.others()
        var hosts = [await own()]
        var missing: [String: String] = [:]
        for peer in await others {
            if let answer = peer.answer {
                hosts.append(answer)
            } else {
                missing[peer.name] = "its agent does not respond"
            }
        }
        return EstateBackups(hosts: hosts, missing: missing, settings: runner.settings())
    }

    /// Starts the jobs that are due.
    ///
    /// - Returns: the time until the next pass.
    func pass() async -> Duration {
        guard let settings = runner.settings() else {
            forget()
            return Self.idlePause
        }
        if settings.target != place { listing = nil }
        place = settings.target
        var estate = await estate()
        remember(estate)
        let partials = estate.records.filter(\.isPartial)
        if isListingStale || retriesReading || !partials.allSatisfy(knownPartials.contains) {
            listing = await dependencies.repository.read(settings, records: estate.records, previous: listing)
            retriesReading = false
            knownPartials = partials
            estate = await self.estate()
            remember(estate)
        }
        if estate.records.contains(where: { $0.lockWait != nil }) { await requestLockRemoval() }
        let now = TaskClock.date
        let assignments = await prepareJobs(for: estate, settings: settings, now: now)
        for assignment in assignments { await dependencies.start(assignment.job, assignment.host) }
        var found = SystemHealth(problems: estate.problems(now: now), notes: estate.warnings)
        if !found.problems.isEmpty { found.next = "trivet backup    shows the state of each backup" }
        if !estate.gaps.isEmpty { found.gaps = estate.gaps }
        health.put(found)
        times.put(estate.items.reduce(into: [:]) { $0[$1] = estate.saved($1) })
        return Self.pause(in: estate, hasAssigned: !assignments.isEmpty, now: now)
    }

    /// Returns the time until the next pass. It is shortest while requested backups wait for a job that may be small.
    static func pause(in estate: EstateBackups, hasAssigned: Bool, now: Date) -> Duration {
        let wanted: [BackupItem: Date] = estate.wanted.filter { now.timeIntervalSince($0.value) < 600 }
        let starts: [Date] = estate.records.filter(\.isRunning).map(\.began)
        let hasYoungJob: Bool = hasAssigned || starts.contains { now.timeIntervalSince($0) < 10 }
        let hasQueue: Bool = wanted.contains { wish in
            !estate.attempts(at: wish.key).contains { $0.began >= wish.value }
        }
        if hasYoungJob, hasQueue { return .milliseconds(200) }
        // A swap requests a backup of its new data, which should start as soon as the swap has finished.
        let awaitsSwap: Bool = wanted.keys.contains { estate.suspension(of: $0) != nil }
        let isBusy: Bool = hasAssigned || awaitsSwap || !starts.isEmpty || estate.isRefreshing(BackupRefresh.all)
        return isBusy ? .seconds(1) : idlePause
    }

    /// Freezes the volumes whose stack has reached its moment, and returns the jobs to start.
    private func prepareJobs(for estate: EstateBackups, settings: BackupSettings, now: Date) async
        -> [BackupSchedule.JobAssignment]
    {
        var schedule = BackupSchedule(settings: settings, zone: LocalZone.rules)
        schedule.frozen = frozen
        let volumes = schedule.volumesToFreeze(estate, now: now)
        if !volumes.isEmpty { await dependencies.freeze(volumes) }
        for volume in volumes { frozen[volume] = now }
        return schedule.next(estate, now: now)
    }

    /// Whether the repository should be listed again. Between listings, the hosts report their new backups.
    private var isListingStale: Bool {
        listing.map { TaskClock.date.timeIntervalSince($0.at) > ($0.problem == nil ? 3600 : 120) } ?? true
    }

    /// Adds the backups that hosts have reported to the cached listing of the backup repository. Only reports based on
    /// that same listing count, because others could describe backups in a repository that has since been replaced.
    private func remember(_ estate: EstateBackups) {
        guard estate.listing == listing else { return }
        listing?.savedSince = estate.reportedBackups
    }

    private func requestLockRemoval() async {
        if let lastLockRequest, lastLockRequest.duration(to: .now) < .seconds(30) { return }
        lastLockRequest = .now
        await dependencies.removeStaleLocks()
    }

    /// Returns the items that only a Swarm manager backs up, since only managers know the services. Certificates are
    /// skipped until a service runs, so that the incomplete set on new hosts does not become the latest backup.
    private func swarmOffered() async -> [BackupItem] {
        guard runner.settings() != nil, let services = await dependencies.services() else { return [] }
        let isServing = services > 0 && HostFile.exists(EdgeSystem.certificates)
        return [BackupItem(.estate)] + (isServing ? [BackupItem(.certificates)] : [])
    }

    /// Returns the items that this host can back up, and notes when it first saw those of running services.
    private func offered(in found: [StoreInventory]) -> [BackupItem] {
        guard runner.settings() != nil else { return [] }
        let running: [String] = found.filter(\.listsOnlyRunning).flatMap(\.items).map(\.rawValue)
        let known = offeredSince
        offeredSince = running.reduce(into: [:]) { $0[$1] = known[$1] ?? TaskClock.date }
        let age: Duration = registryExists?.age ?? StoreInventories.lifetime
        if age >= StoreInventories.lifetime { registryExists = Timestamped(value: hasRegistry()) }
        let items: [BackupItem] = found.flatMap(\.items)
        return registryExists?.value == true ? items + [BackupItem(.registry)] : items
    }

    private func hasRegistry() -> Bool {
        guard let config = try? runner.volumes.config() else { return false }
        return HostFile.exists(
            config.engine == .ceph ? "\(config.root)/registry/docker" : "/var/lib/docker-registry/docker"
        )
    }
}
