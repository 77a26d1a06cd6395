import EngineTypes
import Estate
import Foundation
import Planning
import Testing

@testable import Systems

@Suite struct `The check of a release` {
    private typealias Bench = ReleaseBench
    private static let broken = ReleaseProbe.Findings(regression: Bench.error)
    private static let closed = ReleaseProbe.Findings(regression: .init("no connection", kind: .closedPort))
    private var bench = ReleaseBench()

    private func seen(_ version: String, _ states: String..., update: String? = nil) throws -> ReleaseTrial.Observation
    {
        let web = try Bench.web(version) { service in
            if let update { service["UpdateStatus"]["State"] = .string(update) }
        }
        return try .init(services: [web], tasks: states.map { try Bench.task(version, $0) })
    }

    private mutating func deployment(_ edit: (inout Release) -> Void = { _ in }) throws -> (Release, ReleaseTrial) {
        try bench.begin(edit)
        return try (bench.latest, ReleaseTrial(bench.latest, now: .zero))
    }

    private mutating func update(of services: [String] = ["site_web"], _ edit: (inout Release) -> Void = { _ in })
        throws
        -> (Release, ReleaseTrial)
    {
        try deployment { release in
            release.deployment = nil
            release.image = ImageChange(
                unit: "site_web",
                services: services,
                from: Bench.image("1"),
                to: Bench.image("2"),
                run: "update-1"
            )
            edit(&release)
        }
    }

    @Test mutating func `a deployment passes once its page works and Swarm has stopped monitoring it`() throws {
        var (release, trial) = try deployment()
        var serving = try seen("2", "running", update: "updating")
        #expect(trial.step(release, serving, at: 1) == .wait("waiting for the new tasks to stay up"))
        serving.services = try seen("2", update: "completed").services
        #expect(trial.step(release, serving, at: 2) == .record(Bench.passed))
    }

    @Test mutating func `a broken page gets 30 seconds, without a health check or a setting`() throws {
        var (release, trial) = try deployment()
        let serving = try seen("2", "running", update: "completed")
        #expect(trial.step(release, serving, at: 1, finding: Self.broken).isWaiting)
        var recovering = trial
        #expect(recovering.step(release, serving, at: 30) == .record(Bench.passed))
        let fault = trial.step(release, serving, at: 31, finding: Self.broken).fault
        #expect(fault == Release.Fault(Bench.error.text, service: "site_web"))
    }

    @Test mutating func `a page that the old task has served does not speak for the new one`() throws {
        var (release, trial) = try deployment()
        #expect(trial.step(release, try seen("2", "running"), at: 0).isWaiting)
        let replaced = try seen("2", "running", update: "completed")
        #expect(trial.step(release, replaced, at: 1, finding: Self.broken).isWaiting)
    }

    @Test(arguments: [ReleaseProbe.Problem.Kind.closedPort, .unavailable])
    mutating func `a slow start is awaited while it makes progress`(kind: ReleaseProbe.Problem.Kind) throws {
        var (release, trial) = try deployment()
        let serving = try seen("2", "running", update: "completed")
        var starting = ReleaseProbe.Findings(regression: .init("not yet", kind: kind))
        for (time, hasProgress) in [(1.0, false), (80, true), (160, true), (249, false)] {
            starting.hasProgress = hasProgress
            #expect(trial.step(release, serving, at: time, finding: starting).isWaiting)
        }
        let reason = trial.step(release, serving, at: 251, finding: starting).fault?.reason
        #expect(reason == "not yet for 4 min\nIf it needs longer to start, deploy it with `--timeout 1800`.")
    }

    @Test mutating func `a page that failed before is not held against the fix, and a new one must work`() throws {
        var (release, trial) = try deployment { ($0.baseline.pages, $0.baseline.failing) = ([], [Bench.route]) }
        var serving = try seen("2", "running", update: "completed")
        guard case .probe(let known) = trial.next(release, serving, now: .zero) else { throw CancellationError() }
        #expect((known.failingRoutes, known.newRoutes) == ([Bench.route], []))
        serving.isUnproven = true
        guard case .probe(let new) = trial.next(release, serving, now: .zero) else { throw CancellationError() }
        #expect(new.newRoutes == [Bench.route])
        let failing = ReleaseProbe.Findings(unproven: Bench.error)
        _ = trial.step(release, serving, at: 0, finding: failing)
        let fault = Release.Fault(Bench.error.text, service: "site_web")
        #expect(trial.step(release, serving, at: 30, finding: failing) == .record(.unproven(fault)))
    }

    @Test mutating func `pausing a stack does not count as breaking its page`() throws {
        var (release, trial) = try deployment()
        let paused = try Bench.web("2") { $0["Spec"]["Mode"]["Replicated"]["Replicas"] = 0 }
        #expect(trial.next(release, .init(services: [paused], tasks: []), now: .zero) == .probe(ReleaseProbe()))
    }

    @Test mutating func `a service that the release leaves alone cannot fail it`() throws {
        let worker = try UpdateTests.service("worker") { $0["Spec"]["Mode"]["Replicated"]["Replicas"] = 1 }
        var release = try deployment().0
        release.before["site_worker"] = ServiceVersion(worker)
        var trial = ReleaseTrial(release, now: .zero)
        var serving = try seen("2", "running", update: "completed")
        serving.services.append(worker)
        serving.tasks += try (1...3).map { _ in try Bench.task("1", "failed", error: "exit 1", of: "worker") }
        let remark = "site_worker runs 0 of 1 replicas; see `trivet logs site_worker`"
        #expect(trial.step(release, serving, at: 1) == .record(.passed(errors: 0, remarks: [remark])))
    }

    @Test(arguments: [true, false])
    mutating func `the other replicas wait until the first new one has served the page`(works: Bool) throws {
        var (release, trial) = try deployment()
        let held = try Bench.web("2") { service in
            service["Spec"]["UpdateConfig"]["Parallelism"] = 1
            service["Spec"]["Mode"]["Replicated"]["Replicas"] = 2
            UpdateOverride.hold(&service["Spec"], servedBy: ["old-1", "old-2"])
            service["UpdateStatus"]["State"] = "updating"
        }
        let seen = ReleaseTrial.Observation(services: [held], tasks: [try Bench.task("2", "running")])
        let first = trial.step(release, seen, at: 1, finding: works ? .init() : Self.broken)
        #expect(works ? first == .lift(["site_web"]) : first.isWaiting)
        guard !works else { return }
        #expect(trial.step(release, seen, at: 31, finding: Self.broken).fault != nil)
        // The visitors stay away from the broken replica until the release has been undone.
        release.phase = .returning
        #expect(ReleaseTrial(release, now: .zero).heldServices(in: seen).isEmpty)
    }

    @Test(arguments: [
        "starting container failed: no such network", "error while removing network: unknown network site_default id 1",
    ])
    mutating func `a false start of Docker is deployed again, twice`(error: String) throws {
        var rolledBack = try seen("1", update: "rollback_completed")
        rolledBack.tasks = [try Bench.task("2", "failed", error: error)]
        var (release, trial) = try deployment()
        #expect(trial.step(release, rolledBack, at: 1) == .record(.startAgain(tasks: rolledBack.tasks.map(\.id))))
        release.retries = 2
        trial = ReleaseTrial(release, now: .zero)
        #expect(trial.step(release, rolledBack, at: 1).fault?.isSure == false)
    }

    @Test mutating func `the leader takes over from a command that has ended, but not from its migration`() throws {
        var (release, trial) = try deployment { release in
            release.phase = .deploying
            release.deployment?.images = ["site_web": Bench.image("2")]
            release.deployment?.configurations = ["site_web": "2"]
        }
        var half = try seen("1", "running")
        for (writer, time, isAwaited) in [(.working, 500.0, true), (.silent, 520, true), (.silent, 531, false)]
            as [(ReleaseTrial.Observation.Writer, Double, Bool)]
        {
            half.writer = writer
            #expect(
                trial.step(release, half, at: time) == (isAwaited ? .wait(nil) : .record(.deployed(isComplete: false)))
            )
        }
        half.services.append(try UpdateTests.service("job") { $0["Spec"]["Labels"][Labels.run] = "1" })
        half.tasks.append(try Bench.task("2", "running", of: "job"))
        #expect(trial.step(release, half, at: 600) == .wait("the job site_job is running"))
    }

    @Test mutating func `errors after a deployment has passed raise an alert, and cause no rollback`() throws {
        try bench.release("2")
        let release = try bench.latest
        var trial = ReleaseTrial(release, now: .zero)
        var serving = try seen("2", "running")
        serving.isHostLost = true
        #expect(trial.step(release, serving, at: 5, finding: .init(errors: 9)).isWaiting)
        serving.isHostLost = false
        let fault = try #require(trial.step(release, serving, at: 20, finding: .init(errors: 9)).fault)
        try bench.record(.failed(fault))
        let summary = ReleaseSummary(try bench.latest, in: bench.history)
        #expect(summary.isLive && summary.result == .live)
        #expect(summary.notice?.hasSuffix("9 server errors); `trivet rollback site` goes back") == true)
    }

    @Test mutating func `an image passes once it has served for the whole trial`() throws {
        var (release, trial) = try update()
        var locked = try seen("1", "running")
        release.known = locked.tasks.map(\.id)
        #expect(trial.step(release, locked, at: 0) == .writeImage(service: "site_web"))
        locked.isLocked = true
        #expect(trial.step(release, locked, at: 900) == .wait(nil))
        #expect(trial.step(release, try seen("2", "pending"), at: 901) == .wait("site_web is starting"))
        let serving = try seen("2", "running")
        #expect(trial.step(release, serving, at: 910) == .wait("the new image is running; monitoring it for 2 min"))
        #expect(
            trial.step(release, serving, at: 1030, finding: .init(errors: 2))
                == .record(.passed(errors: 2, remarks: []))
        )
    }

    @Test(arguments: [true, false])
    mutating func `server errors count against an image unless something else was wrong`(isDisturbed: Bool) throws {
        var (release, trial) = try update()
        var serving = try seen("2", "running")
        serving.isHostLost = isDisturbed
        let fault = trial.step(release, serving, at: 5, finding: .init(errors: 3)).fault
        #expect(fault?.reason == "its routes responded with 3 server errors")
        #expect(fault?.isSure == !isDisturbed)
    }

    @Test mutating func `an image's errors count only from the moment when its port accepts a connection`() throws {
        var (release, trial) = try update()
        let serving = try seen("2", "running")
        for time in [5.0, 400] { #expect(trial.step(release, serving, at: time, finding: Self.closed).isWaiting) }
        var never = trial
        #expect(never.step(release, serving, at: 441, finding: Self.closed).fault?.isSure == true)
        _ = trial.step(release, serving, at: 401)
        guard case .probe(let probe) = trial.next(release, serving, now: .seconds(413)) else {
            throw CancellationError()
        }
        #expect((probe.period, probe.awaitedRoutes, probe.countedRoutes) == (.seconds(10), [], [Bench.route]))
    }

    @Test mutating func `an image fails with its first crash, and another image supersedes it`() throws {
        var (release, trial) = try update()
        let crashed = trial.step(release, try seen("2", "failed", "running"), at: 1).fault
        #expect(crashed?.reason == "site_web failed to start: it failed")
        #expect(trial.step(release, try seen("3", "running"), at: 2) == .record(.overtaken))
    }

    @Test mutating func `a slow start is awaited for hours, and a task that never starts is not`() throws {
        var (release, trial) = try update()
        var pending = trial
        #expect(pending.step(release, try seen("2", "pending"), at: 435).isWaiting)
        #expect(pending.step(release, try seen("2", "pending"), at: 436).fault?.isSure == false)
        var starting = try seen("2", "starting")
        starting.checks = [FailingCheck(service: "site_web", replica: "site_web.1", task: starting.tasks[0].id)]
        #expect(trial.step(release, starting, at: 5 * 3600).isWaiting)
    }

    @Test(arguments: ["preparing", "running"])
    mutating func `a job runs before its application changes, for up to a day`(state: String) throws {
        func job(_ version: String) throws -> Docker.Service {
            try UpdateTests.service("job", Bench.image(version)) { service in
                service["Spec"]["Labels"][Labels.run] = "a"
                service["Spec"]["TaskTemplate"]["RestartPolicy"]["Condition"] = "none"
            }
        }
        var (release, trial) = try update(of: ["site_job", "site_web"])
        var seen = ReleaseTrial.Observation(services: [try job("1"), try Bench.web("1")], tasks: [])
        #expect(trial.step(release, seen, at: 0) == .writeImage(service: "site_job"))
        (seen.services[0], seen.tasks) = (try job("2"), [try Bench.task("2", state, of: "job")])
        #expect(trial.step(release, seen, at: 5 * 3600) == .wait("site_job is starting"))
        var endless = trial
        #expect(endless.step(release, seen, at: 25 * 3600).fault != nil)
        seen.tasks = [try Bench.task("2", "complete", of: "job")]
        #expect(trial.step(release, seen, at: 6 * 3600) == .writeImage(service: "site_web"))
    }

    @Test(arguments: [true, false]) mutating func `a newer push ends the trial early only without data`(hasData: Bool)
        throws
    {
        var (release, trial) = try update { $0.restorePoint = hasData ? RestorePoint(time: UpdateTests.now) : nil }
        var outdated = try seen("2", "running", update: "completed")
        outdated.isOutdated = true
        #expect(trial.step(release, outdated, at: 0).isWaiting == hasData)
    }

    @Test mutating func `a rollback restores the services first, and fails only after 30 seconds of errors`() throws {
        try bench.begin()
        try bench.record(.failed(Release.Fault("it is broken")))
        var trial = ReleaseTrial(try bench.latest, now: .zero)
        #expect(trial.step(try bench.latest, try seen("2", "running"), at: 0) == .restore)
        try bench.record(.restored(["site_web"], tasks: []))
        let (release, serving) = (try bench.latest, try seen("1", "running", update: "completed"))
        for time in [5.0, 34] { #expect(trial.step(release, serving, at: time, finding: Self.broken).isWaiting) }
        try bench.record(.failed(#require(trial.step(release, serving, at: 35, finding: Self.broken).fault)))
        #expect(try bench.latest.result == .stranded)
    }
}
