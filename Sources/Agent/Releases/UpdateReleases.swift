import EngineTypes
import Engines
import FoundationEssentials
import Logging
import Planning
import Synchronization
import Systems
import Timeouts

/// Begins a release for each image that an update or a token has chosen, and passes its result back to the update.
struct UpdateReleases: Sendable {
    let opener: ReleaseOpener

    private var context: AgentContext { opener.context }
    private var store: UpdateStore { opener.updates.store }

    /// - Returns: whether an update has ended.
    func pass() async throws -> Bool {
        guard await store.known?.active.isEmpty != true else { return false }
        var hasEnded = false
        for (unit, run) in try await store.read().active.sorted(by: { $0.key < $1.key }) {
            try await advance(run, of: unit)
            guard let after = await store.known, after.active[unit] == nil else { continue }
            hasEnded = true
            await store.note(nil, of: unit)
            let event = after.runs[unit].map { $0.failure == nil ? "image updated" : "update undone" }
            await context.journal.note(
                who: after.releases?.first { $0.number == run.offer.release }?.who ?? "agent",
                what: event ?? "update given up",
                subject: unit,
                detail: after.runs[unit]?.outcome ?? after.offers[unit]?.problem
                    ?? "the service was changed during the update"
            )
        }
        return hasEnded
    }

    private func advance(_ run: UpdateRun, of unit: String) async throws {
        let history = try await opener.store.read(run.stack)
        let need = Mutex<ImageUpdateState.ReleaseNeed?>(nil)
        let memory = try await store.change { memory in
            let found = memory.follow(unit, in: history, now: TaskClock.date)
            need.withLock { $0 = found }
        }
        guard let run = memory.active[unit] else { return }
        switch need.withLock({ $0 }) {
        case nil: if run.release == nil, history.latest?.isUnderWay != true { store.begun.raise() }
        case .begin?: try await begin(run, of: unit)
        case .abort(let reason)?:
            guard let release = history[run.release] else { return }
            let services = try await context.docker.services(of: run.stack)
            try await opener.store.change(run.stack) {
                $0.record(.failed(Release.Fault(reason)), on: release, services: services)
            }
        }
    }

    private func begin(_ run: UpdateRun, of unit: String) async throws {
        let release = run.makeRelease(of: unit, now: TaskClock.date)
        guard release.image?.isOvertaken(among: try await context.docker.services(of: run.stack)) == false else {
            try await store.change { $0.abandon(unit, now: TaskClock.date) }
            return
        }
        let isFresh: Bool = run.isUnmeasured == true && run.phase == .updating
        do {
            let begun = try await opener.begin(release, isMeasured: run.phase == .updating && !isFresh)
            try await store.change { $0.runs[unit]?.attach(begun.release) }
        } catch let failure as Planning.Failure where isFresh && failure.kind != .locked {
            try await store.change { $0.cancel(unit, because: failure.what, now: TaskClock.date) }
        }
    }
}
