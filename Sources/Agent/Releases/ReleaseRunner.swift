import AgentAPI
import EngineTypes
import Engines
import Estate
import FoundationEssentials
import Hosts
import Logging
import Planning
import Systems
import Timeouts

/// Performs the actions that ``ReleaseTrial`` decides for one stack's release.
struct ReleaseRunner: Sendable {
    private let stack: String
    private let opener: ReleaseOpener
    private let restorer: ReleaseRestorer
    private let time: Stopwatch
    private var trial: ReleaseTrial?
    private var evidence: ReleaseEvidence
    private var step: String?

    private var context: AgentContext { opener.context }
    private var store: ReleaseStore { opener.store }

    init(of stack: String, opener: ReleaseOpener, restorer: ReleaseRestorer, time: Stopwatch) {
        self.stack = stack
        self.opener = opener
        self.restorer = restorer
        self.time = time
        evidence = ReleaseEvidence(agent: opener.updates.agent, stack: stack)
    }

    /// Advances the stack's active release by one action.
    ///
    /// - Returns: whether the next pass may follow at once.
    mutating func pass(_ release: Release, in history: ReleaseHistory) async throws -> Bool {
        if self.trial?.belongs(to: release) == false { (self.trial, step) = (nil, nil) }
        var trial = self.trial ?? ReleaseTrial(release, now: time.now())
        defer { self.trial = trial }
        var seen = try await observe(release)
        seen.isUnproven = history.isUnproven
        var action = trial.next(release, seen, now: time.now())
        if case .probe(let probe) = action {
            action = trial.take(try await findings(probe, release, seen), release, seen, now: time.now())
        }
        do { try await perform(action, release, history, seen) } catch {
            trial.note(error: (error as? Planning.Failure)?.what ?? "\(error)")
            throw error
        }
        let pulling: [String] = seen.tasks.filter { $0.status?.state == .preparing }.compactMap { task in
            seen.nodes.first { $0.id == task.node }?.name
        }
        let activity = ReleaseStore.Activity(
            number: release.number,
            step: step,
            isMoving: trial.isMoving,
            pulling: pulling
        )
        await store.note(activity, of: stack)
        if let unit = release.image?.unit, let step, await store.known[stack]?.active != nil {
            await opener.updates.store.note(step, of: unit)
        }
        if case .wait = action { return false }
        return true
    }

    private func observe(_ release: Release) async throws -> ReleaseTrial.Observation {
        var seen = ReleaseTrial.Observation(services: [], tasks: [])
        if release.phase == .deploying {
            seen.writer = await writer(on: release.deployment?.host)
            guard seen.writer != .working else { return seen }
        }
        seen.services = try await context.docker.services(of: stack)
        seen.tasks = try await context.docker.tasks(of: seen.services)
        seen.nodes = await context.table.lastReading()?.snapshot.nodes ?? []
        seen.isLocked = ApplyLock.holder != nil
        seen.isHostLost = !context.suspects.current.isEmpty
        // Agents look at their containers only every three seconds, so a younger release has no reports yet.
        if release.phase != .watching, time.now() > .seconds(3) { seen.checks = await context.failingChecksOfEstate() }
        if let unit = release.image?.unit, let memory = await opener.updates.store.known, let run = memory.runs[unit] {
            seen.isOutdated = memory.isOutdated(run, of: unit)
        }
        return seen
    }

    private func writer(on host: String?) async -> ReleaseTrial.Observation.Writer {
        guard let peer = context.peers.all.first(where: { $0.name == host }) else {
            return ApplyLock.holder == nil ? .gone : .working
        }
        guard let isLocked = try? await context.peers.ask(peer, ReleasesAPI.isLocked, NoContent()).get() else {
            return .silent
        }
        return isLocked ? .working : .gone
    }

    private mutating func findings(_ probe: ReleaseProbe, _ release: Release, _ seen: ReleaseTrial.Observation)
        async throws -> ReleaseProbe.Findings
    {
        let start: Duration = time.now() - probe.period
        var findings = try await PageProbe(of: stack, opener.updates).findings(probe, seen)
        let errors = RouteErrors(peers: context.peers.without(Set(context.suspects.current)))
        findings.errors = await errors.count(probe.countedRoutes, within: (time.now() - start) / .seconds(1))
        guard let problem = findings.regression ?? findings.unproven, problem.kind != .error else { return findings }
        let isSilent: Bool = problem.kind == .closedPort
        // The table learns of new tasks by polling, which is faster after an event.
        if isSilent, time.now() < .seconds(10) { await context.table.noteActivity() }
        let new: [Docker.Task] = seen.tasks.filter { $0.isServing && !release.known.contains($0.id) }
        findings.hasProgress = await evidence.hasProgress(readingLogsOf: isSilent ? new : [], now: time.now())
        return findings
    }

    private mutating func perform(
        _ action: ReleaseTrial.Action,
        _ release: Release,
        _ history: ReleaseHistory,
        _ seen: ReleaseTrial.Observation
    ) async throws {
        let tasks: [String] = seen.tasks.map(\.id)
        switch action {
        case .probe: return
        case .wait(let progress): return step = progress ?? step
        case .record(let verdict): return try await record(verdict, release, history, seen)
        case .lift(let services): try await lift(services)
        case .writeImage(let name):
            try await writeImage(to: name, release, seen)
            step = "\(name) is \(release.isRollback ? "rolling back" : "starting")"
        case .restore:
            step = release.phase == .returning ? "going back to release \(release.previous ?? 0)" : nil
            let (written, remarks) = try await restorer.restore(for: release, in: history, over: seen)
            try await record(.restored(written, tasks: tasks, remarks: remarks), release, history, seen)
        case .startAgain(let service):
            try await context.docker.forceUpdate(service: service)
            try await record(.startAgain(tasks: tasks), release, history, seen)
        }
        await context.table.noteActivity()
    }

    private func lift(_ services: [String]) async throws {
        for name in services { try await context.docker.change(service: name) { UpdateOverride.lift(&$0) } }
    }

    private func writeImage(to name: String, _ release: Release, _ seen: ReleaseTrial.Observation) async throws {
        guard let change = release.image, let service = seen.services.first(where: { $0.spec.name == name }) else {
            return
        }
        let node = service.isJob ? try await context.docker.node(using: service.mounts.compactMap(\.source)) : nil
        let proven: [String]? = await opener.holdable(seen.services, seen.tasks, in: release)[name]
        try await context.docker.change(service: service.id) { spec in
            change.write(into: &spec, of: service, on: node)
            if let proven { UpdateOverride.hold(&spec, servedBy: proven) }
        }
        _ = try await opener.updates.store.units()
    }

    private func record(
        _ reached: ReleaseTrial.Verdict,
        _ release: Release,
        _ history: ReleaseHistory,
        _ seen: ReleaseTrial.Observation
    ) async throws {
        let verdict = await evidence.adding(to: reached, release, seen.tasks, of: seen.services, vault: store.vault)
        var expected = history
        expected.record(verdict, on: release, services: seen.services)
        let hasEnded: Bool = expected.latest?.isUnderWay == false
        var responds: Bool?
        if hasEnded, release.isUnderWay {
            // Another command may have begun a release, whose overrides must stay.
            guard try await store.read(stack).latest == release else { return }
            try await lift(seen.services.filter(\.hasUpdateOverride).map(\.spec.name))
            if expected.latest?.relapse != nil || expected.latest?.fault != nil && release.isRollback {
                let pages = try await PageProbe(of: stack, opener.updates).failures()
                responds = pages.failing.count < pages.routes
            }
        }
        try await store.change(stack) { [responds] history in
            guard history.latest == release else { return }
            history.record(verdict, on: release, services: seen.services)
            if let responds { history.edit { $0.responds = responds } }
        }
    }
}
