internal import Engines
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Logging
internal import ServiceLifecycle
internal import Systems

/// The pace of updates, while this host's Docker leads the Swarm. Looking, preparing and judging go side by side: each may take minutes.
struct UpdateKeeper: Service {
    let starter: UpdateStarter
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

    /// - Parameter pass: returns the seconds after which it wants to run again, if it is not woken before.
    private func lead(_ signal: WakeSignal, _ pass: () async throws -> Int) async {
        var pause = 10
        while (try? await Beat.wait(for: signal, .seconds(pause))) != nil {
            pause = 10
            guard await context.table.isLeader(context.settings.address) else {
                await store.forget()
                continue
            }
            do { pause = try await pass() } catch {
                context.logger.warning("updates wait", metadata: ["problem": "\(error)"])
            }
        }
    }

    private func lookAtOwn() async {
        await lead(pushed) {
            let before = await store.known?.offers
            await starter.watch.look(
                at: try await store.units().filter { $0.lead.origin.server == context.settings.registry }
            )
            if await store.known?.offers != before { offered.raise() }
            try await Task.sleep(for: .seconds(1))
            return 60
        }
    }

    /// However often the hook is called, own images are asked for once in 10 s, and others once in 5 min.
    private func lookAtOthers() async {
        var next = ContinuousClock.now
        await lead(called) {
            let isAll = next <= .now
            let units = try await store.units().filter {
                $0.lead.origin.server != context.settings.registry && (isAll || $0.isOwn)
            }
            guard !units.isEmpty else { return 300 }
            if isAll { next = .now + .seconds(300) }
            await starter.watch.look(at: units)
            offered.raise()
            try await Task.sleep(for: .seconds(10))
            return 900
        }
    }

    private func start() async {
        var last = (time: Date(), instant: ContinuousClock.now)
        var tidied = (at: ContinuousClock.now, runs: [String: UpdateRun]())
        await lead(offered) {
            let (now, passed) = (Date(), (.now - last.instant) / .seconds(1))
            // After a longer time another host may have led, and noted the jump.
            let jump = passed < 1200 ? now.timeIntervalSince(last.time) - passed : 0
            if let known = await store.known, known == UpdateMemory() {
                last = (now, .now)
                return 60
            }
            let names = await context.table.lastReading().map { Set($0.view.services.map(\.name)) }
            let memory = try await store.change {
                $0.shift(by: abs(jump) > 60 ? jump : 0, now: now)
                if let names { $0.keep(names) }
            }
            last = (Date(), .now)
            let isSoon = memory.offers.isEmpty ? false : try await starter.pass()
            if isSoon { begun.raise() }
            try await send(memory.due(now: now, zone: LocalZone.offset(at: now)))
            if memory.runs != tidied.runs || .now - tidied.at > .seconds(3600) {
                tidied = (.now, memory.runs)
                try await tidy(now: now)
            }
            return isSoon ? 5 : 60
        }
    }

    private func judge() async {
        var runner = UpdateRunner(context: context, store: store, errors: starter.errors)
        await lead(begun) {
            guard await store.known?.active.isEmpty != true else { return 10 }
            if try await runner.pass() {
                offered.raise()
                pushed.raise()
            }
            return 1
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
            for name in UpdateRun.Mark.expired(among: names, now: now) {
                try await starter.volumes.removeSnapshot(name, of: volume)
            }
        }
        guard try starter.volumes.config().engine == .ceph else { return }
        _ = try await Shell.check(ImageUpdatesSystem.tidy(keeping: try await starter.fetcher.shelf.localWanted()))
    }
}
