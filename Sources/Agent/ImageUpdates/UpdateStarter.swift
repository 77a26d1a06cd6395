import AgentAPI
import DataStores
import Engines
import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import Platform
import Systems
import Timeouts

/// Chooses the next image update and prepares everything needed to run it and to roll it back.
struct UpdateStarter: Sendable {
    let context: AgentContext
    let store: UpdateStore
    let watch: RegistryPoller
    let fetcher: ImageFetcher

    let volumes: VolumeFiles
    let agent: AgentClient

    var storeHost: StoreHost {
        StoreHost(name: context.settings.host, isAlone: context.peers.all.isEmpty, volumes: volumes)
    }
    var hasCeph: Bool { (try? volumes.config())?.engine == .ceph }

    /// Starts the next image update, if one is due.
    ///
    /// - Returns: whether an update has started, or is blocked by a condition that may clear at any moment.
    func pass() async throws -> Bool {
        let units = try await store.units()
        guard !units.isEmpty, try await choiceWithoutStatus().needsStatus(for: units) else { return false }
        let choice = try await choice()
        try await store.change { memory in
            for candidate in choice.candidates(among: units) {
                memory.announce(candidate, caution: choice.caution(candidate.unit, candidate.offer), now: choice.now)
            }
        }
        guard let next = choice.next(among: units), await isFree else { return choice.isAwaited(among: units) }
        do {
            try await begin(next.unit, next.offer)
        } catch {
            context.logger.warning(
                "an image update could not begin",
                metadata: ["service": "\(next.unit.name)", "cause": "\(error)"]
            )
            let cause = (error as? Planning.Failure)?.what ?? "\(error)"
            try await store.change { $0.postpone(next.unit.name, because: cause, now: TaskClock.date) }
        }
        await store.note(nil, of: next.unit.name)
        return true
    }

    private func choiceWithoutStatus() async throws -> UpdateChoice {
        let memory = try await store.read()
        return UpdateChoice(memory: memory, now: TaskClock.date, zone: LocalZone.offset(at: TaskClock.date))
    }

    /// Whether no operator command, release or rebalancing is running. All take priority over automatic updates.
    var isFree: Bool { get async { await store.isIdle && ApplyLock.holder == nil } }

    /// Builds an ``UpdateChoice`` that includes the estate's current health and backup status.
    func choice() async throws -> UpdateChoice {
        var choice = try await choiceWithoutStatus()
        guard !choice.memory.offers.isEmpty else { return choice }
        async let answer = try? agent.get(BackupsAPI.estate)
        let status = try await agent.get(StatusAPI.estate)
        let backups = await answer
        choice.gate = ApplyLock.holder.map { "\($0.who) is running `\($0.what)`" } ?? status.gate
        if backups?.records.contains(where: { $0.isRunning && $0.job.isRestore }) == true {
            choice.gate = "a restore is in progress"
        }
        choice.unsettled = status.unsettled
        for item in backups?.items ?? [] where backups?.listing?.problem == nil {
            guard let saved = backups?.saved(item),
                choice.now.timeIntervalSince(saved) < UpdateChoice.Timeouts.recentBackup,
                item.replaceableStore?.canReachLaterMoments(from: saved, on: backups?.hosts ?? []) == true
            else { continue }
            choice.restorable.insert(BackupItem(item.kind, item.volume))
        }
        choice.restorable.formUnion(try AllStores.replaceable.flatMap { try $0.snapshotItems(on: storeHost) })
        choice.hasSnapshots = hasCeph
        choice.noteYoungTasks(
            in: await context.table.lastReading()?.view ?? SwarmView(),
            lasting: status.services.map(\.name)
        )
        return choice
    }

    private func begin(_ unit: UpdateUnit, _ offer: ImageUpdateState.Offer) async throws {
        await store.note("pulling the image", of: unit.name)
        // Check the registry again, because the image may have been withdrawn during the waiting period.
        await watch.look(at: [unit])
        if let problem = await watch.problems[unit.name] { throw Planning.Failure(.unreachable, problem) }
        guard await store.known?.offer(for: unit)?.image == offer.image, let run = try await prepare(unit, offer) else {
            return
        }
        try await store.change { $0.begin(run, of: unit.name) }
    }

    /// Pulls the image, and makes sure that the previous one stays available.
    ///
    /// - Returns: the update, or nil if it can no longer start.
    func prepare(_ unit: UpdateUnit, _ offer: ImageUpdateState.Offer) async throws -> UpdateRun? {
        try await refuseUnfinishedSwap(in: unit.settings)
        let image = try await fetcher.fetch(
            offer.image,
            copies: hasCeph && ImageReference(offer.image).server != context.settings.registry
        )
        if unit.stopsFirst { await fetcher.spread(image) }
        var run = UpdateRun(
            unit,
            offer,
            image: image,
            before: try await rollbackImage(of: unit, isAsked: offer.isAsked),
            now: TaskClock.date
        )
        let staysWithFiles = !hasCeph && !context.peers.all.isEmpty
        run.addedVolumes = try await fetcher.addedVolumes(for: image, in: unit.services, staysWithFiles: staysWithFiles)
        if let errors = await store.known?.errorBaseline(of: unit.name, now: run.began) { run.errorsBefore = errors }
        // The pull may have taken minutes, so check the preconditions again.
        guard try await store.units().contains(where: { $0.name == unit.name && $0.image == unit.image }), await isFree,
            offer.isAsked || context.suspects.current.isEmpty
        else { return nil }
        try await refuseUnfinishedSwap(in: unit.settings)
        return run
    }

    /// Throws if a restore, rollback or move of the stack's data has not finished. Its command may have been killed, so
    /// the estate's lock does not tell.
    func refuseUnfinishedSwap(in stack: StackUpdates) async throws {
        let services = try await context.docker.services()
        let refusals = PendingSwap.all(among: services).compactMap {
            $0.refusal(toUpdate: stack.stack, writingTo: stack.items, services: services)
        }
        if let refusal = refusals.first { throw refusal }
    }

    /// Whether a job is loading a dump into one of the stack's database servers, which an update could restart.
    func isRestoringDump(in stack: String) async -> Bool {
        guard let backups = try? await agent.get(BackupsAPI.estate) else { return false }
        return backups.records.contains { record in
            guard record.isRunning, record.job.isRestore, let item = record.job.item else { return false }
            return item.kind == .dump && item.service.hasPrefix("\(stack)_")
        }
    }

    /// Returns a reference to the running image that every host can pull, for use in a rollback.
    private func rollbackImage(of unit: UpdateUnit, isAsked: Bool) async throws -> String {
        let running = unit.lead.image
        guard !context.peers.all.isEmpty, await !watch.has(ImageReference(running)) else { return running }
        if let copy = await fetcher.rescue(running) { return copy }
        if isAsked { return running }
        throw Planning.Failure(
            .refused,
            "the running image is not in any registry, so a rollback would be impossible; `trivet update apply` updates anyway"
        )
    }
}
