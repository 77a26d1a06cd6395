import AgentAPI
import Engines
import Estate
package import Planning
package import Platform
import Systems

/// Reboots or upgrades one host, with the steps that ``HostReboot`` decides. After each step, it reconnects and reads
/// the state again.
package struct HostRebooter: Sendable {
    /// The state that one iteration of the reboot loop passes to the next.
    package struct Iteration: Sendable {
        var step = HostReboot.Step.wait("the host to respond")
        /// The cached list of pending updates from APT, or nil if it must be read again.
        var updates: PackageUpdates?
        /// Whether the final step was requested but its response was lost.
        var isEnding = false
        var hasDownloaded = false
        /// The start of the database's current busy period, or nil if it is idle.
        var databaseBusySince: Duration?
        var isCephProgressing = false
        var starts = SlowStarts()
        var isStarting = false
    }
    /// Runs one iteration with all reachable hosts, using a new connection to the rebooting host.
    package typealias Connect =
        @Sendable (@Sendable (any HostAccess) async throws -> Iteration) async throws -> Iteration

    private static let noManager = "a Swarm manager with a quorum"
    /// How long a database must work continuously before that counts as progress and extends the reboot's timeout. This
    /// excludes a crash loop, in which it works only briefly.
    private static let steadyWork = Duration.seconds(30)

    let host: String
    let hasCeph: Bool
    /// Whether to upgrade the host's packages, and reboot only if they require it.
    let upgrades: Bool
    var time = Stopwatch()
    let connect: Connect

    /// Runs the reboot or upgrade until the host is back in service.
    ///
    /// - Parameter permit: a safety check that runs before the host is drained, and throws to abort.
    package func run(
        timeout: Duration,
        followsServices: Bool,
        permit: @escaping @Sendable (any HostAccess) async throws -> Void,
        report: @escaping Reporter
    ) async throws {
        var last = Iteration()
        try await time.poll(
            within: timeout,
            every: .milliseconds(500),
            telling: { await report("waiting for \($0)") }
        ) {
            last = try await connect { [last] hosts in
                try await advance(hosts, last, followsServices: followsServices, permit: permit, report: report)
            }
            let isDatabaseWorking = last.databaseBusySince.map { time.now() - $0 >= Self.steadyWork } ?? false
            return switch last.step {
            case .finish: .done(())
            case .wait(let what):
                .waiting(what, isMoving: isDatabaseWorking || last.isCephProgressing || last.isStarting)
            // The timeout restarts for each step.
            default: .again
            }
        } late: { told in
            throw Failure(
                .timeout,
                "the \(upgrades ? "upgrade" : "reboot") timed out waiting for \(told)",
                host: host,
                next: "check `trivet status` and `trivet storage`, then run the same command again to continue"
            )
        }
    }

    /// Waits after a host's reboot until the estate is as healthy as before, and can survive the next host's reboot.
    ///
    /// - Parameters:
    ///   - force: whether to continue even if the estate is not fault-tolerant.
    ///   - look: fetches the estate's status.
    package static func settle(
        after host: String,
        before: EstateStatus?,
        force: Bool,
        time: Stopwatch = Stopwatch(),
        look: () async throws -> EstateStatus
    ) async throws {
        var left = "no agent responds"
        try await time.poll(within: .seconds(300), every: .seconds(1)) {
            guard let verdict = try? await look().verdict else { return .waiting(nil) }
            left = verdict.lineWithProblems
            let isWorse = verdict.faults.contains { !(before?.verdict.problems.contains($0) ?? false) }
            return !isWorse && (force || verdict.mayLoseAHost) ? .done(()) : .waiting(nil)
        } late: { _ in
            throw Failure(
                .timeout,
                "\(host) accepts services again, but the estate has not fully recovered, so the remaining hosts were skipped",
                words: left,
                next: "check `trivet status`, then run the same command again"
            )
        }
    }

    /// Reads the current state and performs the next step.
    private func advance(
        _ hosts: any HostAccess,
        _ last: Iteration,
        followsServices: Bool,
        permit: @Sendable (any HostAccess) async throws -> Void,
        report: Reporter
    ) async throws -> Iteration {
        var turn = last
        turn.isStarting = await turn.starts.areUnderWay(on: hosts, now: time.now())
        guard let observed = await look(hosts, after: last) else {
            turn.step = .wait(Self.noManager)
            turn.databaseBusySince = nil
            turn.isCephProgressing = false
            return turn
        }
        turn.databaseBusySince = observed.databaseWork == nil ? nil : last.databaseBusySince ?? time.now()
        turn.isCephProgressing = observed.seen.ceph?.isProgressing ?? false
        turn.step = nextStep(observed, followsServices: followsServices)
        if last.isEnding, observed.seen.note == nil { turn.step = .finish(resuming: true) }
        switch turn.step {
        case .wait: break
        case .look:
            turn.updates = (try? await hosts.run(PackageUpdates.look, on: host)).map(PackageUpdates.init)
        case .download:
            try await download(hosts, report: report)
            turn.hasDownloaded = true
        case .begin(let note):
            if observed.seen.note == nil { try await permit(hosts) }
            try await drain(hosts, observed, note: note, report: report)
        case .hold:
            await report("telling Ceph not to rebalance while the host is down")
            try await CephMonitors.submit([HostCephState.holding(host, true)], through: hosts)
        case .upgrade:
            try await upgrade(hosts, observed.seen, report: report)
            turn.updates = nil
        case .reboot:
            try await reboot(hosts, report: report)
            turn.updates = nil
        case .release: try await CephMonitors.submit([HostCephState.holding(host, false)], through: hosts)
        case .finish(let resuming):
            guard try await finish(hosts, observed, resuming: resuming) else {
                turn.step = .wait(Self.noManager)
                turn.isEnding = true
                break
            }
        }
        return turn
    }

    private func nextStep(_ observed: Observed, followsServices: Bool) -> HostReboot.Step {
        let step = HostReboot.next(
            observed.seen,
            hasCeph: hasCeph,
            followsServices: followsServices,
            upgrades: upgrades
        )
        let isForced = !followsServices && !observed.seen.isAlone
        return isForced ? step : step.deferred(for: observed.databaseWork)
    }

    private func drain(_ hosts: any HostAccess, _ observed: Observed, note: HostReboot.Note, report: Reporter)
        async throws
    {
        await report("draining it")
        let command = HostReboot.begin(note, node: observed.node)
        try await change(command, on: observed.manager, of: hosts, "Swarm refused to drain the host")
    }

    /// Removes the Swarm node label that marks a reboot as in progress. Returns false if this must be retried.
    private func finish(_ hosts: any HostAccess, _ observed: Observed, resuming: Bool) async throws -> Bool {
        // If the node has no reboot label, the reboot has already finished.
        guard let note = observed.seen.note else { return true }
        for command in DatabaseEngine.all.compactMap(\.afterUpgrade) where note.upgrades {
            _ = try await hosts.run(command, on: host)
        }
        let command = HostReboot.finish(node: observed.node, resuming: resuming)
        return try await change(command, on: observed.manager, of: hosts, "Swarm refused to reactivate the host")
    }

    /// Redirects database writes to another host before the reboot. If this host's agent is down or too old for that,
    /// the database routers fail over when its server stops.
    private func leaveDatabase(_ hosts: any HostAccess) async {
        for engine in DatabaseEngine.all {
            _ = try? await hosts.agent(AgentRequest("POST", engine.leavePath), on: host, within: 20)
        }
    }

    private func reboot(_ hosts: any HostAccess, report: Reporter) async throws {
        await leaveDatabase(hosts)
        await report("rebooting")
        // Ignore errors from the reboot command, because the host may shut down before it responds.
        _ = try? await hosts.run(HostReboot.reboot, on: host)
        try await time.sleep(.seconds(1))
    }

    private func download(_ hosts: any HostAccess, report: Reporter) async throws {
        await report("downloading its packages")
        let next = "the host was not drained; run the same command again"
        try await hosts.run(PackageUpdates.download, on: host, "downloading its packages failed", next: next)
    }

    private func upgrade(_ hosts: any HostAccess, _ seen: HostReboot.ObservedState, report: Reporter) async throws {
        let isDrained = seen.note != nil
        if isDrained { await leaveDatabase(hosts) }
        await report("upgrading \(seen.updates?.packages.map(\.name).joined(separator: ", ") ?? "its packages")")
        let result = try await hosts.run(PackageUpdates.install, on: host)
        let left = PackageUpdates(try await hosts.run(PackageUpdates.look, on: host))
        guard !result.succeeded || !left.isInstalled else { return }
        throw Failure(
            .refused,
            "some packages were not upgraded\(isDrained ? ", and the host stays drained" : "")",
            host: host,
            words: Failure.tail(result.errors.isEmpty ? result.output : result.errors),
            next:
                "run the same command again to continue\(isDrained ? ", or `trivet host resume \(host)` to cancel" : "")"
        )
    }

    private struct Observed {
        var seen: HostReboot.ObservedState
        var node: String
        var manager: String
        var databaseWork: String?
    }

    /// Reads the state of the host and the cluster. Returns nil while no Swarm manager is available.
    private func look(
        _ hosts: any HostAccess,
        after last: Iteration
    ) async -> Observed? {
        let swarm = await SwarmState.read(hosts)
        guard let manager = SwarmState.manager(among: hosts, seen: swarm),
            let nodes = swarm.values.lazy.compactMap({ $0.member?.nodes }).first
        else { return nil }
        // Prefer the ID that the host reports, because a stale node may have the same address.
        let id = swarm[host]?.member?.node ?? nodes.first { $0.name == host }?.id
        guard let listing = try? await SwarmListing(of: hosts.docker(on: manager)),
            let node = listing.nodes.first(where: { $0.id == id })
        else { return nil }
        let boot = try? await hosts.run(HostReboot.boot, on: host)
        let status = try? await hosts.ask(StatusAPI.estate, of: [manager])
        var seen = HostReboot.ObservedState(
            note: HostReboot.note(of: node),
            boot: boot?.lines.first,
            drain: HostDrain.read(node, in: listing),
            isReady: node.isReady,
            lacks: status?.unreadyParts(of: host) ?? ["its agent"],
            ceph: hasCeph ? await CephMonitors.cluster(through: hosts).map { HostCephState(of: host, in: $0) } : nil,
            updates: last.updates
        )
        seen.needsDownload = !last.hasDownloaded
        seen.isAlone = listing.nodes.count == 1
        let work = status?.awaitedWork(beforeStopping: host)
        return Observed(seen: seen, node: node.id, manager: manager, databaseWork: work)
    }

    /// Runs a command that changes the Swarm on the given manager.
    ///
    /// - Returns: false if the response was lost. The next iteration then shows whether the change took effect.
    @discardableResult
    private func change(_ command: Command, on manager: String, of hosts: any HostAccess, _ what: String) async throws
        -> Bool
    {
        let result: CommandResult
        do { result = try await hosts.changeSwarm(command, on: manager) } catch let failure as Failure
            where failure.isLostResponse
        { return false }
        guard result.succeeded else {
            throw Failure(
                .refused,
                what,
                host: host,
                words: Failure.tail(result.errors),
                next: "read `journalctl -u docker` on \(manager), then run the same command again"
            )
        }
        return true
    }
}
