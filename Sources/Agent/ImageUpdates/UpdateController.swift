import Engines
import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Schedules image updates while this host is the Swarm leader. Checking registries and preparing updates run
/// concurrently, because each can take minutes.
struct UpdateController: CancellableService {
    /// The delays in the image update loops. A wake-up signal ends a normal delay early, but cooldowns always run in
    /// full.
    private enum Pause {
        static let idle = Duration.seconds(10)
        static let ownRegistry = Duration.seconds(60)
        static let ownRegistryCooldown = Duration.seconds(1)
        static let otherRegistries = Duration.seconds(900)
        static let hookCooldown = Duration.seconds(10)
        /// The minimum interval between checks of third-party images, however often the webhook is called.
        static let foreignImages = Duration.seconds(300)
        static let start = Duration.seconds(60)
        static let awaitedStart = Duration.seconds(5)
        static let trial = Duration.seconds(1)
        static let tidying = Duration.seconds(3600)
    }

    let starter: UpdateStarter
    var time = Stopwatch()
    /// `pushed` signals a push to the estate's registry. `called` signals a call of the webhook for other registries.
    let pushed = WakeSignal(), called = WakeSignal()
    /// Signals that an update may be ready to start.
    let offered = WakeSignal()

    private var context: AgentContext { starter.context }
    private var store: UpdateStore { starter.store }

    func work() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await pollEstateRegistry() }
            group.addTask { await pollOtherRegistries() }
            group.addTask { await start() }
        }
    }

    /// Runs `pass` repeatedly while this host is the Swarm leader. Each run returns the delay until the next.
    private func lead(_ work: String, wokenBy signal: WakeSignal, _ pass: () async throws -> Duration) async {
        var pause = Pause.idle
        await context.leader.run(work) {
            try await SharedTimer.wait(for: signal, pause)
            pause = Pause.idle
        } leading: {
            pause = try await pass()
        } following: {
            await store.forget()
        }
    }

    private func pollEstateRegistry() async {
        await lead("checking the estate's registry", wokenBy: pushed) {
            let before = await store.known?.offers
            let units = try await store.polledUnits().filter { $0.lead.origin.server == context.settings.registry }
            await starter.watch.look(at: units)
            if await store.known?.offers != before { offered.raise() }
            await starter.watch.listTags(of: units, olderThan: RegistryPoller.tagInterval)
            try await time.sleep(Pause.ownRegistryCooldown)
            return Pause.ownRegistry
        }
    }

    private func pollOtherRegistries() async {
        var nextFullCheck = time.now()
        await lead("checking other registries", wokenBy: called) {
            let isFull = nextFullCheck <= time.now()
            let units = try await store.polledUnits().filter {
                $0.lead.origin.server != context.settings.registry && (isFull || $0.isOwn)
            }
            guard !units.isEmpty else { return Pause.foreignImages }
            if isFull { nextFullCheck = time.now() + Pause.foreignImages }
            await starter.watch.look(at: units)
            offered.raise()
            await starter.watch.listTags(of: units, olderThan: RegistryPoller.tagInterval)
            try await time.sleep(Pause.hookCooldown)
            return Pause.otherRegistries
        }
    }

    private func start() async {
        var clock = ClockJumpDetector(date: TaskClock.date, elapsed: time.now())
        var tidiedAt = time.now()
        var tidiedRuns: [String: UpdateRun] = [:]
        var precedence = ReleasePrecedence()
        await lead("starting image updates", wokenBy: offered) {
            let now = TaskClock.date
            let memory = try await refreshMemory(jump: clock.jump(date: now, elapsed: time.now()), now: now)
            clock = ClockJumpDetector(date: TaskClock.date, elapsed: time.now())
            guard let memory else { return Pause.start }
            let areQueued = !memory.queuedReleases.isEmpty
            var isSoon = false
            if precedence.isTurnOfReleases(areQueued: areQueued, isBusy: !memory.active.isEmpty, now: time.now()) {
                try await TokenReleaseStarter(starter: starter).pass()
                isSoon = true
            } else if !memory.offers.isEmpty {
                isSoon = try await starter.pass()
            }
            if isSoon { store.begun.raise() }
            try await send(memory.due(now: now, zone: LocalZone.offset(at: now)))
            if memory.runs != tidiedRuns || time.now() - tidiedAt > Pause.tidying {
                tidiedAt = time.now()
                tidiedRuns = memory.runs
                try await tidy()
            }
            if areQueued { return Pause.trial }
            return isSoon ? Pause.awaitedStart : Pause.start
        }
    }

    /// Adjusts the stored update state for a clock jump and drops removed services. Returns nil without querying the
    /// Swarm if the state is empty.
    private func refreshMemory(jump: Double, now: Date) async throws -> ImageUpdateState? {
        guard await store.known != ImageUpdateState() else { return nil }
        let services = await context.table.lastReading().map { Set($0.view.services.map(\.name)) }
        return try await store.change { memory in
            memory.shift(by: jump, now: now)
            if let services { memory.keep(services) }
            memory.expireReleases(now: now)
        }
    }

    /// Sends notices as one batch of alerts. Alertmanager groups them into one message and drops duplicates from a
    /// second leader.
    private func send(_ notices: [ImageUpdateState.Notice]) async throws {
        guard let first = notices.first else { return }
        let alerts = notices.enumerated().map { index, notice in
            Alertmanager.Alert(
                labels: [
                    "alertname": "Updates", "severity": "news", "batch": "\(first.at.timeIntervalSince1970)",
                    "line": "\(100 + index)",
                ],
                annotations: ["summary": notice.text, "next": notice.next],
                startsAt: TaskClock.date,
                endsAt: TaskClock.date + 3600
            )
        }
        if let addresses = context.settings.alertmanagers {
            try await Alertmanagers(http: context.http, addresses: addresses).tell(alerts)
        }
        try await store.change { $0.notices.removeAll(where: notices.contains) }
    }

    /// Removes unused image copies.
    private func tidy() async throws {
        guard try starter.volumes.config().engine == .ceph else { return }
        _ = try await Shell.check(
            ImageUpdatesSystem.tidy(keeping: try await starter.fetcher.pruner.localWanted(forAllReleases: true))
        )
    }
}
