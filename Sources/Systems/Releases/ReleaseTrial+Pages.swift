import EngineTypes
import Estate
import Planning

/// The latest probe results of a ``ReleaseTrial``, and the times from which its limits are counted.
struct PageTrial: Sendable {
    var probed: Duration?
    var findings = ReleaseProbe.Findings()
    /// The time since which the application has responded by itself, with whatever status.
    var servingSince: Duration?
    /// The time since which every probe has found a failing page.
    var failingSince: Duration?
    /// The time since which the application has been starting, and the last time at which it showed progress.
    var start: (since: Duration, progressed: Duration)?

    var problem: ReleaseProbe.Problem? { findings.regression ?? findings.unproven }
}

/// Judges a release by its pages. See docs/internals/releases.md, "The check".
extension ReleaseTrial {
    private enum Limits {
        static let probeInterval = Duration.seconds(5)
        static let probeIntervalAfterErrors = Duration.seconds(1)
        static let portInterval = Duration.milliseconds(100)
        /// Errors within this time after the last task has started are attributed to the restart.
        static let errorGrace = Duration.seconds(2)
        /// A page may be worse than before for this long, for example while the application reconnects to its database.
        static let pageGrace = Duration.seconds(30)
        /// A deployed application that does not respond yet may be idle for this long, and may work for that long.
        static let idleStart = 90
        static let longestStart = 900
        /// An update's previous image is monitored for this long, because it may fail on data that the new one changed.
        static let rollbackTrial = Duration.seconds(15)
        /// Fewer server errors than this never count against a release.
        static let minimumErrors = 3
        /// The errors of the ten minutes before the release are allowed once in this many seconds of the trial.
        static let errorAllowanceSeconds = 120.0
        static let defaultTimeout = 300
    }

    mutating func checkPages(_ release: Release, _ seen: Observation, now: Duration) -> Action {
        guard isProbeDue(now: now) else { return conclusion(release, seen, now: now) }
        return .probe(probe(release, seen, now: now))
    }

    mutating func probeFirstReplicas(of held: [Docker.Service], _ release: Release, _ seen: Observation, now: Duration)
        -> Action
    {
        guard isProbeDue(now: now) else { return .wait(nil) }
        var probe = ReleaseProbe(pages: probe(release, seen, now: now).pages, heldServices: held.map(\.spec.name))
        probe.awaitedRoutes = held.flatMap(\.routeHosts).filter { !release.baseline.closed.contains($0) }
        return .probe(probe)
    }

    /// Monitors a live release. Errors do not count while a host is lost or another command is at work.
    mutating func watch(_ release: Release, _ seen: Observation, now: Duration) -> Action {
        rolledOutSince = rolledOutSince ?? now
        guard seen.isLocked || seen.isHostLost else {
            pages.servingSince = pages.servingSince ?? now
            return checkPages(release, seen, now: now)
        }
        pages = PageTrial()
        return conclusion(release, seen, now: now)
    }

    /// Takes the result of a probe.
    package mutating func take(
        _ findings: ReleaseProbe.Findings,
        _ release: Release,
        _ seen: Observation,
        now: Duration
    ) -> Action {
        pages.probed = now
        pages.findings = findings
        if let problem = pages.problem, isStarting(problem, release) {
            return awaitStart(problem, release, seen, now: now)
        }
        let held: [String] = heldServices(in: seen).map(\.spec.name)
        if !held.isEmpty, pages.problem == nil {
            pages = PageTrial()
            return .lift(held)
        }
        if held.isEmpty { pages.servingSince = pages.servingSince ?? now }
        pages.failingSince = pages.problem == nil ? nil : pages.failingSince ?? now
        let hasOutlastedGrace: Bool = now - (pages.failingSince ?? now) >= Limits.pageGrace
        // A failed rollback puts the data in question, so the earlier version gets time to finish its start.
        if isWorse(findings.errors, release), !isRollback(release) || pages.problem == nil || hasOutlastedGrace {
            let example: String = pages.problem.map { "; \($0.text)" } ?? ""
            let reason = "its routes responded with \(findings.errors) server errors\(example)"
            return fail(Release.Fault(reason, service: service(of: pages.problem, release, seen)))
        }
        guard let problem = pages.problem, hasOutlastedGrace else { return conclusion(release, seen, now: now) }
        return give(up: problem, as: problem.text + (problem.advice.map { "\n\($0)" } ?? ""), release, seen)
    }

    private func isRollback(_ release: Release) -> Bool { phase == .returning || release.isRollback }

    private func isProbeDue(now: Duration) -> Bool {
        guard let probed = pages.probed else { return true }
        if pages.problem?.kind == .closedPort { return now - probed >= Limits.portInterval }
        let hasErrors: Bool = pages.findings.errors > 0 || pages.problem != nil
        return now - probed >= (hasErrors ? Limits.probeIntervalAfterErrors : Limits.probeInterval)
    }

    /// Leaves out the routes of paused services, which respond with 503 whatever their release.
    private func probe(_ release: Release, _ seen: Observation, now: Duration) -> ReleaseProbe {
        let baseline = release.baseline
        let routes: [String] = seen.services.filter { !$0.isJob && $0.isWanted }.flatMap(\.routeHosts)
        let scope = ProbeScope(own: seen.services.flatMap(\.routeHosts))
        var probe = ReleaseProbe()
        probe.pages = baseline.pages.filter { scope.route(of: $0).map(routes.contains) == true }
        // A rollback may come days later, when the pages have other content. Only server errors count against it.
        if isRollback(release) { probe.pages = probe.pages.compactMap(\.lenient) }
        if phase == .checking, release.image == nil {
            let known: [String] = baseline.pages.compactMap { $0.watch == nil ? scope.route(of: $0) : nil }
            let others: [String] = routes.filter { !known.contains($0) }
            probe.failingRoutes = seen.isUnproven ? [] : others.filter(baseline.failing.contains)
            probe.newRoutes = others.filter { !probe.failingRoutes.contains($0) }
        }
        if pages.servingSince == nil {
            probe.awaitedRoutes = routes.filter { !baseline.closed.contains($0) || probe.newRoutes.contains($0) }
        }
        guard let since = pages.servingSince, release.image != nil || phase == .watching else { return probe }
        let updated: [Docker.Service] = seen.services.filter { release.image?.services.contains($0.spec.name) != false }
        probe.countedRoutes = updated.flatMap(\.routeHosts).filter(routes.contains)
        probe.period = now - since - Limits.errorGrace
        return probe
    }

    /// An update runs unattended, so only a closed port excuses its errors. A deployment may wait behind a proxy too.
    private func isStarting(_ problem: ReleaseProbe.Problem, _ release: Release) -> Bool {
        guard pages.servingSince == nil, pages.failingSince == nil else { return false }
        return problem.kind == .closedPort || (problem.kind == .unavailable && release.image == nil)
    }

    private mutating func awaitStart(
        _ problem: ReleaseProbe.Problem,
        _ release: Release,
        _ seen: Observation,
        now: Duration
    ) -> Action {
        var start = pages.start ?? (since: now, progressed: now)
        if pages.findings.hasProgress { start.progressed = now }
        pages.start = start
        let timeout: Int = release.deployment?.timeout ?? 0
        // A migration shows no progress while the estate's database works for it, and must not be cut short.
        let mayMigrate: Bool = release.restorePoint?.items.contains { $0.kind != .volume } == true
        let usual: Int = mayMigrate ? Limits.defaultTimeout : Limits.idleStart
        var idleLimit = Duration.seconds(timeout > Limits.defaultTimeout ? timeout : usual)
        if release.image != nil { idleLimit = ReleaseTasks(release, seen).deadline }
        let limit: Duration = max(idleLimit, .seconds(Limits.longestStart))
        guard now - start.progressed > idleLimit || now - start.since > limit else {
            return .wait("waiting for the \(subject(release)) to start: \(problem.text)")
        }
        let time: String = Age.text(Int((now - start.since).components.seconds))
        let advice: String =
            release.deployment == nil ? "" : "\nIf it needs longer to start, deploy it with `--timeout 1800`."
        return give(up: problem, as: "\(problem.text) for \(time)\(advice)", release, seen)
    }

    private func give(up problem: ReleaseProbe.Problem, as reason: String, _ release: Release, _ seen: Observation)
        -> Action
    {
        let fault = Release.Fault(reason, service: service(of: problem, release, seen))
        return pages.findings.regression == nil ? .record(.unproven(fault)) : fail(fault)
    }

    /// Returns the service behind a failing page, or else one that the release has changed.
    private func service(of problem: ReleaseProbe.Problem?, _ release: Release, _ seen: Observation) -> String? {
        let changed: [Docker.Service] = ReleaseTasks(release, seen).changed.filter { !$0.isJob }
        let routed: Docker.Service? = seen.services.first { $0.routeHosts.contains(problem?.route ?? "") }
        return (changed.first { $0.id == routed?.id } ?? changed.first ?? routed)?.spec.name
    }

    private func isWorse(_ errors: Int, _ release: Release) -> Bool {
        let allowed = Double(release.baseline.errors) * max(1, Double(release.trial) / Limits.errorAllowanceSeconds)
        return errors >= Limits.minimumErrors && Double(errors) > allowed
    }

    private func subject(_ release: Release) -> String {
        "\(isRollback(release) ? "previous" : "new") \(release.image == nil ? "version" : "image")"
    }

    /// Passes the release once its pages work, Swarm has stopped monitoring its tasks, and its trial has run out.
    private func conclusion(_ release: Release, _ seen: Observation, now: Duration) -> Action {
        if let problem = pages.problem {
            return .wait(pages.failingSince == nil ? nil : "\(problem.text); waiting up to 30 s for it to recover")
        }
        let tasks = ReleaseTasks(release, seen)
        let length: Duration = length(of: release, seen)
        let since: Duration = (phase == .watching ? rolledOutSince : pages.servingSince) ?? now
        // An update with data is monitored in full even if a newer image waits, because the data may need a rollback.
        let isCutShort: Bool = seen.isOutdated && pages.findings.errors == 0 && release.restorePoint == nil
        guard now - since >= length || isCutShort else {
            let time: String = Age.text(Int(length.components.seconds))
            return .wait("the \(subject(release)) is running; monitoring it for \(time)")
        }
        guard phase == .watching || isSettled(tasks, now: now) else {
            return .wait(tasks.isSwarmUpdating && !isRollback(release) ? "waiting for the new tasks to stay up" : nil)
        }
        let remarks: [String] = phase == .checking ? pages.findings.remarks + tasks.remarks : []
        return .record(.passed(errors: pages.findings.errors, remarks: remarks))
    }

    private func isSettled(_ tasks: ReleaseTasks, now: Duration) -> Bool {
        guard !tasks.isSwarmUpdating else { return false }
        return tasks.hasSwarmCompleted || now - (rolledOutSince ?? now) >= Timeouts.settling
    }

    private func length(of release: Release, _ seen: Observation) -> Duration {
        if phase == .watching { return .seconds(release.trial) }
        guard release.image != nil else { return .zero }
        guard isRollback(release) else { return .seconds(release.trial) }
        guard release.restorePoint != nil, seen.tasks.contains(where: \.isServing) else { return .zero }
        return min(Limits.rollbackTrial, .seconds(release.trial))
    }
}
