import AgentAPI
import Estate
import FoundationEssentials
@unsafe @preconcurrency import Glibc
import Hosts
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems
import Timeouts

/// Upgrades this host's packages during the estate's upgrade window, with the same steps as `trivet host upgrade`.
/// Progress is stored in the Swarm, so it survives agent restarts and reboots.
struct AutomaticUpgrader: Service {
    /// A local time. Sunday is weekday 0, and minutes count from midnight.
    struct TimeOfWeek {
        var weekday: Int
        var minute: Int
    }

    let settings: AgentSettings
    let status: @Sendable () async -> EstateStatus?
    let nodes: NodeDrainController
    let peers: Peers
    let leaveDatabase: @Sendable () async -> Void
    let journal: Journal
    var time: @Sendable () -> TimeOfWeek = Self.localTime

    /// The upgrade state that is kept in memory between passes.
    struct Memory {
        /// The cached list of pending updates from APT, or nil if it must be read again.
        var updates: PackageUpdates?
        var hasBegun = false
        var hasDownloaded = false
        /// Whether the upgrade failed or was abandoned. It is then not retried until the next upgrade window.
        var isOver = false
    }

    func run() async throws {
        guard let window = settings.upgradeWindow else { return try await gracefulShutdown() }
        await cancelWhenGracefulShutdown {
            var memory = Memory()
            while (try? await SharedTimer.wait(.seconds(20))) != nil {
                let now = time()
                await pass(&memory, isOpen: window.isOpen(weekday: now.weekday, minute: now.minute))
            }
        }
    }

    /// Performs upgrade steps until one has to wait.
    func pass(_ memory: inout Memory, isOpen: Bool) async {
        if !isOpen {
            memory.isOver = false
            memory.hasDownloaded = false
        }
        guard let estate = await status() else { return }
        guard SelfUpgrade.isTurn(of: settings.host, in: estate, isOpen: isOpen && !memory.isOver) else { return }
        while let step = await next(estate, memory), await perform(step, estate, &memory) {}
        // Drop the cached package list, so that a pass days later does not drain the host for outdated updates.
        if !memory.hasBegun { memory.updates = nil }
    }

    private func node(_ estate: EstateStatus) -> String? {
        estate.hosts.lazy.compactMap(\.swarm).flatMap(\.nodes).first { $0.address == settings.address }?.id
    }

    private func next(_ estate: EstateStatus, _ memory: Memory) async -> HostReboot.Step? {
        guard let id = node(estate), let node = await ask(SelfUpgrade.NodeRequest(node: id, .look)),
            node.note?.isAgentDriven ?? !memory.hasBegun
        else { return nil }
        // The status may predate the last upgrade, so confirm with APT before draining the host.
        if node.note == nil, await Logger.agent.run(PackageUpdates.look).map(PackageUpdates.init)?.isComplete ?? true {
            return nil
        }
        var seen = HostReboot.ObservedState(
            note: node.note,
            boot: await Logger.agent.run(HostReboot.boot)?.lines.first,
            drain: node.drain,
            isReady: node.isReady,
            lacks: estate.unreadyParts(of: settings.host),
            updates: memory.updates
        )
        seen.needsDownload = !memory.hasDownloaded
        seen.isAlone = estate.hosts.count == 1
        // Skip the Ceph steps of a reboot. Ceph re-replicates a host's data only after ten minutes, which is the right
        // reaction if the host stays down that long.
        return HostReboot.next(seen, hasCeph: false, followsServices: estate.hosts.count > 1, upgrades: true)
            .deferred(for: estate.awaitedWork(beforeStopping: settings.host))
    }

    /// Performs one step of this host's upgrade.
    ///
    /// - Returns: whether there is more to do right now.
    private func perform(_ step: HostReboot.Step, _ estate: EstateStatus, _ memory: inout Memory) async -> Bool {
        guard let id = node(estate) else { return false }
        switch step {
        case .wait, .hold, .release: return false
        case .begin(var note):
            note.isAgentDriven = true
            memory.hasBegun = await ask(SelfUpgrade.NodeRequest(node: id, .begin(note.text))) != nil
            if memory.hasBegun { await journal.note(what: JournalEntry.What.upgradeBegun, subject: settings.host) }
            return memory.hasBegun
        case .look:
            memory.updates = await Logger.agent.run(PackageUpdates.look).map(PackageUpdates.init)
            return memory.updates != nil
        case .download:
            let result = await Logger.agent.run(PackageUpdates.downloadOutside)
            memory.hasDownloaded = result?.succeeded == true
            if !memory.hasDownloaded { await giveUp(after: result, &memory) }
            return memory.hasDownloaded
        case .upgrade:
            if memory.updates?.disturbsServices == true || estate.hosts.count > 1 { await leaveDatabase() }
            let names = memory.updates?.packages.map(\.name).joined(separator: ", ") ?? ""
            let result = await Logger.agent.run(PackageUpdates.installOutside)
            memory.updates = await Logger.agent.run(PackageUpdates.look).map(PackageUpdates.init)
            guard memory.updates?.isInstalled != true else {
                await journal.note(what: JournalEntry.What.upgraded, subject: settings.host, detail: names)
                return true
            }
            await giveUp(after: result, &memory)
            // In a single-host estate, the upgrade may have run without a drain.
            if let node = await ask(SelfUpgrade.NodeRequest(node: id, .look)), node.note == nil { return false }
            return await perform(.finish(resuming: true), estate, &memory)
        case .reboot:
            await leaveDatabase()
            await Logger.agent.run(HostReboot.reboot)
            return false
        case .finish(let resuming):
            for command in DatabaseEngine.all.compactMap(\.afterUpgrade) { await Logger.agent.run(command) }
            if await ask(SelfUpgrade.NodeRequest(node: id, .finish(resuming: resuming))) != nil {
                memory.hasBegun = false
            }
            memory.updates = nil
            return false
        }
    }

    private func giveUp(after result: CommandResult?, _ memory: inout Memory) async {
        let words = Failure.tail(result?.errors ?? "")
        await journal.note(what: JournalEntry.What.upgradeFailed, subject: settings.host, detail: words)
        memory.isOver = true
    }

    /// Sends the request to the Swarm leader, by trying this host and then each peer.
    private func ask(_ request: SelfUpgrade.NodeRequest) async -> SelfUpgrade.Node? {
        if let node = await nodes.perform(request) { return node }
        for peer in peers.all {
            let answer = await peers.ask(peer, PackageUpdatesAPI.node, request, within: .seconds(30))
            if case .success(let node) = answer { return node }
        }
        return nil
    }

    private static func localTime() -> TimeOfWeek {
        var now = time_t(TaskClock.unixTime)
        var parts = unsafe tm()
        _ = unsafe localtime_r(&now, &parts)
        return TimeOfWeek(weekday: unsafe Int(parts.tm_wday), minute: unsafe Int(parts.tm_hour * 60 + parts.tm_min))
    }
}
