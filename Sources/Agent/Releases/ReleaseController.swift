import Engines
import FoundationEssentials
import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Follows every active release while this host is the Swarm leader. Each stack has a loop of its own, so that a slow
/// page of one delays no other.
struct ReleaseController: CancellableService {
    private enum Pause {
        static let idle = Duration.seconds(5)
        /// The pause between the passes of one release. It grows with the number of releases.
        static let pass = Duration.milliseconds(150)
        /// The pause once a release has taken this long, and is probably waiting for something slow.
        static let patient = (after: Duration.seconds(40), pass: Duration.seconds(1))
        /// Histories are read again in case a peer's notice was lost.
        static let rereading = Duration.seconds(2)
        static let rereadingAll = Duration.seconds(30)
        static let tidying = Duration.seconds(3600)
    }

    let opener: ReleaseOpener
    let restorer: ReleaseRestorer
    let updates: UpdateController

    private var context: AgentContext { opener.context }
    private var store: ReleaseStore { opener.store }
    private var signal: WakeSignal { opener.updates.store.begun }

    func work() async {
        var (read, tidied) = (TaskClock.now, TaskClock.now)
        await withDiscardingTaskGroup { group in
            while (try? await SharedTimer.wait(for: signal, Pause.idle)) != nil {
                await context.leader.runOnce("following the releases") {
                    if await !store.isComplete || TaskClock.now - read > Pause.rereadingAll {
                        try await store.refresh()
                        read = TaskClock.now
                        try await forgetRemovedStacks()
                    }
                    try await followUpdates()
                } following: {
                    await store.forget()
                }
                guard await store.isComplete else { continue }
                await opener.updates.store.note(releasing: store.underWay)
                for stack in await store.claimActive() { group.addTask { await follow(stack) } }
                guard TaskClock.now - tidied > Pause.tidying else { continue }
                tidied = TaskClock.now
                group.addTask { await removeExpiredSnapshots() }
            }
        }
    }

    private func followUpdates() async throws {
        guard try await UpdateReleases(opener: opener).pass() else { return }
        updates.offered.raise()
        updates.pushed.raise()
    }

    private func follow(_ stack: String) async {
        let time = Stopwatch()
        var runner = ReleaseRunner(of: stack, opener: opener, restorer: restorer, time: time)
        var read = time.now()
        var hasSnapshots = false
        while await context.leader.isLeader(), let history = await store.known[stack], let release = history.active {
            hasSnapshots = hasSnapshots || release.restorePoint?.hasSnapshots == true
            let isUrgent = await context.logger.attempt("following release \(release.number) of \(stack)") {
                try await runner.pass(release, in: history)
            }
            if let after = await store.known[stack], after[release.number]?.phase != release.phase {
                await report(after[release.number], was: release, in: after)
                signal.raise()
            }
            var pause: Duration = isUrgent == nil ? Pause.rereading : await pause(for: release, after: time.now())
            if isUrgent == true { pause = .milliseconds(20) }
            guard (try? await time.sleep(pause)) != nil else { break }
            guard time.now() - read > Pause.rereading else { continue }
            read = time.now()
            await context.logger.attempt("reading the releases of \(stack)") { try await store.read(stack) }
        }
        await store.unclaim(stack)
        if hasSnapshots, !Task.isCancelled { await removeExpiredSnapshots() }
    }

    private func pause(for release: Release, after time: Duration) async -> Duration {
        guard release.phase != .watching else { return Pause.patient.pass }
        let pause: Duration = time > Pause.patient.after ? Pause.patient.pass : Pause.pass
        return max(pause, min(Pause.patient.pass, Pause.pass * (await store.underWay.count)))
    }

    /// Records the end of a release in the journal, and alerts the operator if it has gone wrong.
    private func report(_ release: Release?, was earlier: Release, in history: ReleaseHistory) async {
        guard let release, let result = release.result, earlier.isUnderWay || release.lateErrors != nil else { return }
        let summary = ReleaseSummary(release, in: history)
        let changes: String = summary.changes.isEmpty ? "" : " (\(summary.changes.joined(separator: "; ")))"
        await context.journal.note(
            who: release.origin.who,
            what: JournalEntry.What.release,
            subject: release.stack,
            detail: "number \(release.number)\(changes), \(summary.outcome)"
        )
        if release.deployment == nil || result != .live {
            let images = ImageHistory(context.docker)
            await context.logger.attempt("recording the images of \(release.stack)") {
                try await images.record(stack: release.stack)
            }
        }
        // Updates have notices of their own.
        guard release.image == nil, summary.reason != nil, let text = summary.notice else { return }
        let next: String =
            result == .live ? "trivet rollback \(release.stack)" : "trivet rollback \(release.stack) --list"
        await context.logger.attempt("queueing a notice") {
            try await opener.updates.store.change { $0.tell(text, next: next, at: TaskClock.date, isUrgent: true) }
        }
        updates.offered.raise()
    }

    private func forgetRemovedStacks() async throws {
        guard let deployed = await context.table.lastReading()?.view.services.map(\.stack) else { return }
        for (stack, history) in await store.known.sorted(by: { $0.key < $1.key }) where !deployed.contains(stack) {
            guard history.active == nil, ApplyLock.holder == nil else { continue }
            try await store.remove(stack)
        }
    }

    private func removeExpiredSnapshots() async {
        guard opener.updates.hasCeph else { return }
        let volumes = opener.updates.volumes
        await context.logger.attempt("removing the snapshots of old restore points") {
            for (volume, names) in try await volumes.snapshots(within: 60).sorted(by: { $0.key < $1.key }) {
                for name in RestorePoint.expired(among: names, now: TaskClock.date) {
                    try await volumes.removeSnapshot(name, of: volume)
                }
            }
        }
    }
}
