import Engines
import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import ServiceLifecycle
import Systems

/// The pace of updates, while this host's Docker leads the Swarm. Looking, preparing and judging go side by side: each may take minutes.
struct UpdateKeeper: Service {
    /// The pauses between passes. A signal ends a pause early, but not a cooldown.
    private enum Pause {
        static let idle = Duration.seconds(10)
        static let ownRegistry = Duration.seconds(60)
        static let ownRegistryCooldown = Duration.seconds(1)
        static let otherRegistries = Duration.seconds(900)
        static let hookCooldown = Duration.seconds(10)
        /// However often the hook is called, other people's images are looked up only this often.
        static let foreignImages = Duration.seconds(300)
        static let start = Duration.seconds(60)
        static let awaitedStart = Duration.seconds(5)
        static let trial = Duration.seconds(1)
        static let tidying = Duration.seconds(3600)
    }

    let starter: UpdateStarter
    var time = Stopwatch()
    /// Raised by the estate's registry, and by the hook for others.
    let pushed = WakeSignal(), called = WakeSignal()
    /// Raised when an update may begin, and when one has.
    let offered = WakeSignal(), begun = WakeSignal()

    private var context: AgentContext { starter.context }
    private var store: UpdateStore { starter.store }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await lookAtOwn() }
                group.addTask { await lookAtOthers() }
                group.addTask { await start() }
                group.addTask { await judge() }
            }
        }
    }

    /// - Parameter pass: returns the pause until its next run.
    private func lead(_ work: String, wokenBy signal: WakeSignal, _ pass: () async throws -> Duration) async {
        var pause = Pause.idle
        await context.leader.run(work) {
            try await Beat.wait(for: signal, pause)
            pause = Pause.idle
        } leading: {
            pause = try await pass()
        } following: {
            await store.forget()
        }
    }

    private func lookAtOwn() async {
        await lead("checking the estate's registry", wokenBy: pushed) {
            let before = await store.known?.offers
            await starter.watch.look(
                at: try await store.units().filter { $0.lead.origin.server == context.settings.registry }
            )
            if await store.known?.offers != before { offered.raise() }
            try await time.sleep(Pause.ownRegistryCooldown)
            return Pause.ownRegistry
        }
    }

    private func lookAtOthers() async {
        var nextFullCheck = time.now()
        await lead("checking other registries", wokenBy: called) {
            let isFull = nextFullCheck <= time.now()
            let units = try await store.units().filter {
                $0.lead.origin.server != context.settings.registry && (isFull || $0.isOwn)
            }
            guard !units.isEmpty else { return Pause.foreignImages }
            if isFull { nextFullCheck = time.now() + Pause.foreignImages }
            await starter.watch.look(at: units)
            offered.raise()
            try await time.sleep(Pause.hookCooldown)
            return Pause.otherRegistries
        }
    }

    private func start() async {
        var clock = ClockWatch(date: Date(), elapsed: time.now())
        var tidiedAt = time.now()
        var tidiedRuns: [String: UpdateRun] = [:]
        await lead("starting image updates", wokenBy: offered) {
            let now = Date()
            let memory = try await refreshMemory(jump: clock.jump(date: now, elapsed: time.now()), now: now)
            clock = ClockWatch(date: Date(), elapsed: time.now())
            guard let memory else { return Pause.start }
            let isSoon = memory.offers.isEmpty ? false : try await starter.pass()
            if isSoon { begun.raise() }
            try await send(memory.due(now: now, zone: LocalZone.offset(at: now)))
            if memory.runs != tidiedRuns || time.now() - tidiedAt > Pause.tidying {
                tidiedAt = time.now()
                tidiedRuns = memory.runs
                try await tidy(now: now)
            }
            return isSoon ? Pause.awaitedStart : Pause.start
        }
    }

    /// Corrects a jump of the clock and forgets removed services. Returns nil, without asking the Swarm, while nothing is recorded.
    private func refreshMemory(jump: Double, now: Date) async throws -> UpdateMemory? {
        guard await store.known != UpdateMemory() else { return nil }
        let services = await context.table.lastReading().map { Set($0.view.services.map(\.name)) }
        return try await store.change { memory in
            memory.shift(by: jump, now: now)
            if let services { memory.keep(services) }
        }
    }

    private func judge() async {
        var runner = UpdateRunner(context: context, store: store, errors: starter.errors, time: time)
        await lead("following an image update", wokenBy: begun) {
            guard await store.known?.active.isEmpty != true else { return Pause.idle }
            if try await runner.pass() {
                offered.raise()
                pushed.raise()
            }
            return Pause.trial
        }
    }

    /// Alertmanager makes one message of them, and none of the same alerts from a second leader.
    private func send(_ notices: [UpdateMemory.Notice]) async throws {
        guard let first = notices.first else { return }
        let alerts = notices.enumerated().map { index, notice in
            Alertmanager.Alert(
                labels: [
                    "alertname": "Updates", "severity": "news", "batch": "\(first.at.timeIntervalSince1970)",
                    "line": "\(100 + index)",
                ],
                annotations: ["summary": notice.text, "next": notice.next],
                startsAt: Date(),
                endsAt: Date() + 3600
            )
        }
        if let addresses = context.settings.alertmanagers {
            try await Alertmanagers(http: context.http, addresses: addresses).tell(alerts)
        }
        try await store.change { $0.notices.removeAll(where: notices.contains) }
    }

    /// Removes old snapshots and copies.
    private func tidy(now: Date) async throws {
        for (volume, names) in try await starter.volumes.snapshots(within: 60) {
            for name in RestorePoint.expired(among: names, now: now) {
                try await starter.volumes.removeSnapshot(name, of: volume)
            }
        }
        guard try starter.volumes.config().engine == .ceph else { return }
        _ = try await Shell.check(ImageUpdatesSystem.tidy(keeping: try await starter.fetcher.shelf.localWanted()))
    }
}
