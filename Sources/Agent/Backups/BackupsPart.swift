import AgentAPI
import EngineTypes
import Estate
import FoundationEssentials
import Hosts
import Hummingbird
import Logging
import NIOCore
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that runs this host's backups and, on the Swarm leader, schedules those of all hosts.
struct BackupsPart: AgentPart {
    let system = BackupsSystem.name
    let services: [any Service]
    let peerPostPaths: Set<String> = [
        BackupsAPI.start.path, BackupsAPI.shareRequests.path, BackupsAPI.removeStaleLocks.path,
    ]
    private let controller: BackupController
    private let runner: BackupRunner
    private let lockRemover: StaleLockRemover
    private let peers: Peers

    init(_ context: AgentContext, volumes: VolumeFiles, isWriter: @escaping @Sendable () async -> Bool) {
        let settings = context.settings
        let peers = context.peers
        let runner = Self.runner(context, volumes: volumes)
        let lockRemover = StaleLockRemover(runner: runner)
        let controller = BackupController(
            runner: runner,
            dependencies: BackupController.Dependencies(
                leader: context.leader,
                isWriter: isWriter,
                services: { await context.table.lastReading()?.services.count },
                others: {
                    let answers = await peers.ask(BackupsAPI.host)
                    return answers.map { PeerBackups(name: $0.peer.name, answer: $0.value) }
                },
                start: { job, host in
                    await context.logger.attempt("\(job) on \(host)") {
                        if host == settings.host { return try await runner.start(job) }
                        try await Self.start(job, on: host, among: peers)
                    }
                },
                removeStaleLocks: {
                    lockRemover.requests.raise()
                    await peers.tell(BackupsAPI.removeStaleLocks, NoContent())
                },
                freeze: { items in
                    // After a failure, each backup makes its own snapshot.
                    await context.logger.attempt("making snapshots for a backup") {
                        try await volumes.freezeForBackup(items.map(\.volume))
                    }
                },
                suspensions: {
                    BackupSuspension.all(among: await context.table.lastReading()?.snapshot.services ?? [])
                },
                unsaved: { backupSettings in
                    let services = await context.table.lastReading()?.snapshot.services ?? []
                    return HostData.unsaved(among: services, settings: backupSettings)
                }
            )
        )
        self.lockRemover = lockRemover
        self.peers = peers
        self.runner = runner
        self.controller = controller
        services = [controller.inventories, controller, lockRemover]
    }

    private static func runner(_ context: AgentContext, volumes: VolumeFiles) -> BackupRunner {
        let cache = FileCache<BackupSettings?>()
        return BackupRunner(
            host: context.settings.host,
            settings: {
                cache.value(of: BackupsSystem.settings) {
                    HostFile.text(BackupsSystem.settings).flatMap(BackupSettings.init)
                }
            },
            volumes: volumes,
            isAlone: context.peers.all.isEmpty
        )
    }

    private static func start(_ job: BackupJob, on host: String, among peers: Peers) async throws {
        guard let peer = peers.all.first(where: { $0.name == host }) else { return }
        if let failure = try await peers.ask(peer, BackupsAPI.start, job).get().failure { throw failure }
    }

    func addRoutes(to router: Router<BasicRequestContext>, isForPeers: Bool) {
        let controller = controller
        let runner = runner
        let peers = peers
        router.serve(BackupsAPI.host) { _ in await controller.own() }
        router.serve(BackupsAPI.estate) { _ in await controller.estate() }
        router.serve(BackupsAPI.start) { call in
            do {
                let job = try await call.body()
                // Only the scheduler sends jobs over the network, and it never requests a restore.
                guard !isForPeers || !job.isRestore else { throw PeerAllowlist.refusal }
                try await runner.start(job)
                return BackupReply()
            } catch let refusal as AgentResponses.Refusal where refusal.status == .forbidden {
                throw refusal
            } catch {
                return BackupReply(failure: Planning.Failure.of(error, while: "the request"))
            }
        }

        router.accept(BackupsAPI.removeStaleLocks) { [lockRemover] _ in lockRemover.requests.raise() }
        router.accept(BackupsAPI.shareRequests) { call in
            let wishes: [HostBackups.BackupRequest] = try await call.body()
            await controller.wish(wishes, refreshing: call.refresh(for: wishes.map(\.item)))
        }
        router.serve(BackupsAPI.request) { call in
            let items = try await call.body()
            let now = Date(timeIntervalSince1970: TaskClock.date.timeIntervalSince1970.rounded(.down))
            let wishes = items.map { HostBackups.BackupRequest(item: $0, since: now) }
            let refresh: BackupRefresh = call.refresh(for: items)
            let sharing = BackupsAPI.shareRequests.query(BackupRefresh.parameter, refresh.description)
            for batch in HostBackups.BackupRequest.batches(wishes) { await peers.tell(sharing, batch) }
            await controller.wish(wishes, refreshing: refresh)
            return wishes
        }
    }

    func health() async -> SystemHealth? {
        let health = controller.health.value
        return health == SystemHealth() ? nil : health
    }

    func metrics(_ page: inout MetricsPage) async {
        let times = controller.times.value.sorted { $0.key < $1.key }
        guard !times.isEmpty || !controller.health.value.problems.isEmpty else { return }
        page.family("trivet_backup_saved_timestamp_seconds", "gauge", "When the newest complete backup started.")
        for (item, time) in times { page.sample([("what", "\(item)")], Int(time.timeIntervalSince1970)) }
        page.family("trivet_backup_problems", "gauge", "Backups that are late or fail.")
        page.sample([], controller.health.value.problems.count)
    }
}

extension AgentCall {
    fileprivate func refresh(for items: [BackupItem]) -> BackupRefresh {
        BackupRefresh(query: query(Substring(BackupRefresh.parameter)), items: items)
    }
}
