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

/// Chooses the next update, and prepares all that it and the way back need.
struct UpdateStarter: Sendable {
    let context: AgentContext
    let store: UpdateStore
    let watch: RegistryWatch
    let fetcher: ImageFetcher
    let errors: RouteErrors
    let volumes: VolumeFiles
    let agent: AgentClient

    private var storeHost: StoreHost {
        StoreHost(name: context.settings.host, isAlone: context.peers.all.isEmpty, volumes: volumes)
    }
    private var hasCeph: Bool { (try? volumes.config())?.engine == .ceph }

    /// - Returns: whether an update has begun, or waits for something that may pass any moment.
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
                "an update could not begin",
                metadata: ["service": "\(next.unit.name)", "cause": "\(error)"]
            )
            let cause = (error as? Planning.Failure)?.what ?? "\(error)"
            try await store.change { $0.postpone(next.unit.name, because: cause, now: Date()) }
        }
        await store.note(nil, of: next.unit.name)
        return true
    }

    private func choiceWithoutStatus() async throws -> UpdateChoice {
        let memory = try await store.read()
        return UpdateChoice(memory: memory, now: Date(), zone: LocalZone.offset(at: Date()))
    }

    /// People go first.
    private var isFree: Bool { get async { await !store.isMoving && ApplyLock.holder == nil } }

    /// With all that the estate says.
    func choice() async throws -> UpdateChoice {
        var choice = try await choiceWithoutStatus()
        guard !choice.memory.offers.isEmpty else { return choice }
        async let answer = try? agent.get(BackupsAPI.estate)
        let status = try await agent.get(StatusAPI.estate)
        let backups = await answer
        choice.gate = ApplyLock.holder.map { "\($0.who) runs `\($0.what)`" } ?? status.gate
        if backups?.records.contains(where: { $0.isRunning && $0.job.isRestore }) == true {
            choice.gate = "a restore is under way"
        }
        choice.unsettled = status.unsettled
        for item in backups?.items ?? [] where backups?.shelf?.problem == nil {
            guard let saved = backups?.saved(item),
                choice.now.timeIntervalSince(saved) < UpdateChoice.Timeouts.recentBackup,
                item.store?.canReachLaterMoments(from: saved, on: backups?.hosts ?? []) == true
            else { continue }
            choice.restorable.insert(BackupItem(item.kind, item.volume))
        }
        choice.restorable.formUnion(try AllStores.all.flatMap { try $0.snapshotItems(on: storeHost) })
        choice.noteYoungTasks(in: await context.table.lastReading()?.view ?? SwarmView())
        return choice
    }

    private func begin(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer) async throws {
        await store.note("the image is pulled", of: unit.name)
        // It may have been withdrawn while it waited.
        await watch.look(at: [unit])
        if let problem = await watch.problems[unit.name] { throw Planning.Failure(.unreachable, problem) }
        guard await store.known?.offer(for: unit)?.image == offer.image else { return }
        let image = try await fetcher.fetch(
            offer.image,
            copies: hasCeph && ImageReference(offer.image).server != context.settings.registry
        )
        if unit.stopsFirst { await fetcher.spread(image) }
        var run = UpdateRun(
            unit,
            offer,
            image: image,
            before: try await wayBack(of: unit, isAsked: offer.isAsked),
            now: Date()
        )
        run.probed = await errors.visit(run.routes)
        let baseline = await store.known?.errorBaseline(of: unit.name, now: run.began)
        run.errorsBefore = if let baseline { baseline } else { await errors.count(run.routes, within: 600) }
        run.mark = try await restorePoint(of: unit.settings)
        run.known = try await context.docker.tasks(filters: ["service": unit.services.map(\.id)]).map(\.id)
        // A pull takes minutes.
        guard try await store.units().contains(where: { $0.name == unit.name && $0.image == unit.image }), await isFree,
            offer.isAsked || context.suspects.current.isEmpty
        else { return }
        try await store.change { [run] in $0.begin(run, of: unit.name) }
    }

    /// The image that runs, by a name that every host can get it by.
    private func wayBack(of unit: UpdateUnit, isAsked: Bool) async throws -> String {
        let running = unit.lead.image
        guard !context.peers.all.isEmpty, await !watch.has(ImageReference(running)) else { return running }
        if let copy = await fetcher.rescue(running) { return copy }
        if isAsked { return running }
        throw Planning.Failure(
            .refused,
            "the image that runs is in no registry, so there would be no way back; --now updates it all the same"
        )
    }

    /// Of the whole stack: an application changes the files of its database's container too.
    private func restorePoint(of stack: StackUpdates) async throws -> RestorePoint? {
        let services = try await context.docker.services(filters: ["label": ["\(Labels.stack)=\(stack.stack)"]])
        let time = Date(timeIntervalSince1970: Date().timeIntervalSince1970.rounded(.up))
        var point = RestorePoint(time: time, volumes: [], databases: [], hasSnapshots: false)
        // Databases come last, because the snapshots are then made while they would wait for the next second.
        for store in AllStores.all.reversed() {
            try await store.capture(stack, services: services, in: &point, on: storeHost)
        }
        return AllStores.all.allSatisfy { $0.names(in: point).isEmpty } ? nil : point
    }
}
