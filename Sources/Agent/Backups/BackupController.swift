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

    nonisolated let health = ObservableValue(SystemHealth())
    /// The time of each item's latest backup, for the metrics.
    nonisolated let times = ObservableValue<[BackupItem: Date]>([:])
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
    private var offers: Timestamped<[BackupItem]>?
    private var inventories: [BackupItem.Kind: StoreInventory] = [:]
    /// When each item that is offered only while its service runs was first seen on this host.
    private var offeredSince: [String: Date] = [:]
    private var knownFailures: [BackupRecord] = []

    init(runner: BackupRunner, dependencies: Dependencies) {
        self.runner = runner
        self.dependencies = dependencies
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            var isBusy = false
            await self.dependencies.leader.run("scheduling backups") {
                try await SharedTimer.wait(for: self.wake, isBusy ? .seconds(1) : .seconds(30))
            } leading: {
                isBusy = await self.pass()
            } following: {
                isBusy = false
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

    func wish(_ new: [HostBackups.BackupRequest]) {
        // Clamp future times, which would make the item due again after every backup until then.
        for wish in new { wishes[wish.item] = min(wish.since, TaskClock.date) }
        offers?.at = .now - .seconds(3600)
        if listing?.problem != nil { retriesReading = true }
        wake.raise()
    }

    func own() async -> HostBackups {
        let leads = await dependencies.leader.isLeader()
        let records = await runner.records()
        expireOffers(after: records)
        var report = HostBackups(
            host: runner.host,
            offers: await offered() + swarmOffered(),
            burden: (leads ? 1 : 0) + (await dependencies.isWriter() ? 2 : 0),
            records: records,
            wishes: wishes.map { HostBackups.BackupRequest(item: $0, since: $1) },
            listing: retriesReading ? nil : listing,
            changes: inventories[.database]?.changesSince
        )
        report.offeredSince = offeredSince.isEmpty ? nil : offeredSince
        let undumped = dependencies.stores.flatMap { inventories[$0.kind]?.undumped ?? [] }
        report.undumped = undumped.isEmpty ? nil : undumped
        var unsaved: [String] = dependencies.stores.flatMap { inventories[$0.kind]?.unsaved ?? [] }
        if leads, let settings = runner.settings() { unsaved += await dependencies.unsaved(settings) }
        report.unsaved = unsaved.isEmpty ? nil : unsaved
        report.loadsBeside = true
        report.postgresChanges = inventories[.postgres]?.changesSince
        // A manager that is cut off may still see a swap that has long finished.
        let suspensions: [BackupSuspension] = leads ? await dependencies.suspensions() : []
        report.suspensions = suspensions.isEmpty ? nil : suspensions
        return report
    }

    /// Discards the cached items when a job fails. Its service may just have been paused, or its data removed or
    /// renamed, which is not a problem.
    private func expireOffers(after records: [BackupRecord]) {
        let failed = records.filter { $0.problem != nil }
        if failed != knownFailures { offers = nil }
        knownFailures = failed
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
    /// - Returns: whether any job is running or about to start, in which case more work may follow soon.
    func pass() async -> Bool {
        guard let settings = runner.settings() else {
            forget()
            return false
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
        // A swap requests a backup of its new data, which should start as soon as the swap has finished.
        let awaitsSwap = estate.wanted.contains { wish in
            now.timeIntervalSince(wish.value) < 600 && estate.suspension(of: wish.key) != nil
        }
        return !assignments.isEmpty || awaitsSwap || estate.records.contains(where: \.isRunning)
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

    /// Returns the items that this host can back up. The list rarely changes, so it is cached for five minutes.
    private func offered() async -> [BackupItem] {
        guard let settings = runner.settings() else { return [] }
        if let offers, offers.age < .seconds(300) { return offers.value }
        for store in dependencies.stores {
            // If listing fails, keep the previous inventory, because the data still exists and needs backups.
            if let inventory = await store.inventory(on: runner.storeHost, settings: settings) {
                inventories[store.kind] = inventory
            } else if store.kind.isHostData, inventories[store.kind]?.items.isEmpty != false {
                let fault = "\(runner.host) could not list its \(store.kind.noun)s, so they are not backed up"
                inventories[store.kind] = StoreInventory(unsaved: fault)
            }
        }
        var items = dependencies.stores.flatMap { inventories[$0.kind]?.items ?? [] }
        let running = inventories.values.filter(\.listsOnlyRunning).flatMap(\.items).map(\.rawValue)
        let known = offeredSince
        offeredSince = running.reduce(into: [:]) { $0[$1] = known[$1] ?? TaskClock.date }
        if hasRegistry() { items.append(BackupItem(.registry)) }
        offers = Timestamped(value: items)
        return items
    }

    private func hasRegistry() -> Bool {
        guard let config = try? runner.volumes.config() else { return false }
        return HostFile.exists(
            config.engine == .ceph ? "\(config.root)/registry/docker" : "/var/lib/docker-registry/docker"
        )
    }
}
