import Engines
import Estate
import FoundationEssentials
import Planning
import Systems
import Timeouts

/// Starts the update of the oldest queued release. Releases go before automatic updates, and ignore their delays.
struct TokenReleaseStarter: Sendable {
    let starter: UpdateStarter

    private var store: UpdateStore { starter.store }

    func pass() async throws {
        let memory = try await store.read()
        guard let release = memory.queuedReleases.first, memory.active.isEmpty, await starter.isFree else { return }
        do {
            try await start(release, in: memory)
        } catch {
            let cause = (error as? Planning.Failure)?.what ?? "it could not be prepared: \(error)"
            try await store.change { $0.decline(release.number, because: cause, now: TaskClock.date) }
            await starter.context.journal.note(
                who: release.who,
                what: "release given up",
                subject: release.unit,
                detail: cause
            )
        }
        await store.note(nil, of: release.unit)
    }

    private func start(_ release: TokenRelease, in memory: ImageUpdateState) async throws {
        let wanted = ImageReference(release.image)
        guard let unit = try await store.units().first(where: { $0.name == release.unit }),
            unit.settings.policy == .token, unit.lead.origin.repository == wanted.repository
        else { throw Planning.Failure(.refused, "an operator has changed or removed \(release.unit)") }
        if await starter.isRestoringDump(in: unit.settings.stack) { return }
        try await starter.refuseUnfinishedSwap(in: unit.settings)
        guard unit.lead.tasks?.desired != 0 else {
            throw Planning.Failure(.refused, "\(unit.name) is paused or has no tasks, so the image cannot be verified")
        }
        guard unit.lead.origin.digest != wanted.digest else { return try await confirm(release, runsIn: unit) }
        await store.note("pulling the image", of: unit.name)
        let offer = ImageUpdateState.Offer(release, for: unit, old: await starter.fetcher.facts(of: unit.lead.image))
        if let risk = UpdateChoice(memory: memory, now: TaskClock.date, zone: 0).risk(ofRelease: offer, for: unit) {
            throw Planning.Failure(.refused, "\(risk). An operator must put this image into the Compose file")
        }
        guard let run = try await starter.prepare(unit, offer) else { return }
        try await store.change { $0.begin(run, for: release) }
    }

    /// Ends a release whose image the services already have. It counts as live only if their tasks run it.
    private func confirm(_ release: TokenRelease, runsIn unit: UpdateUnit) async throws {
        let tasks = try await starter.context.docker.tasks(filters: ["service": unit.services.map(\.id)])
        guard unit.isServing(tasks) else {
            throw Planning.Failure(.refused, "\(unit.name) already has this image, but not all its tasks are running")
        }
        try await store.change {
            $0.settle(release.number, as: .live, "it already runs this image", now: TaskClock.date)
        }
    }
}
