import Planning

@testable import Systems

import TestSupport
import Testing

@Suite struct `A roll-out with failing health checks` {
    private var checks = RollOutChecks(RollOut(stack: "site"))

    private func check(_ task: String, hasPassed: Bool = false, stop: String? = nil) -> FailingCheck {
        var check = FailingCheck(service: "site_web", replica: "site_web.1", task: task)
        check.hasPassed = hasPassed
        check.isOverdue = true
        check.isWorking = true
        check.seconds = 130
        check.stop = stop
        return check
    }

    private mutating func next(_ services: [String], _ tasks: [String], _ seen: [FailingCheck]) -> RollOut.Judgement {
        checks.next(SwarmSample(services: services, tasks: tasks).listing, earlier: [], checks: seen)
    }

    @Test mutating func `waits for the first attempt, and shows its progress`() {
        let services = [SwarmSample.service("site_web")]
        let step = next(services, [SwarmSample.task("1", "starting")], [check("1")])
        let text = "web 0 of 1 (web.1 fails its health check after 2 min, but is making progress)"
        #expect(step == .waiting(text))
        #expect(checks.isStarting)
        _ = next(services, [SwarmSample.task("2", "starting")], [check("2")])
        #expect(!checks.isStarting)
    }

    @Test mutating func `is not done after an early success, and fails if the container is stopped`() {
        let services = [SwarmSample.service("site_web", update: "completed")]
        let tasks = [SwarmSample.task("1", "running")]
        let failing = next(services, tasks, [check("1", hasPassed: true)])
        #expect(failing != .done)
        let stopped = next(services, tasks, [check("1", hasPassed: true, stop: "it was idle")])
        #expect(
            stopped
                == .failed(
                    .init(service: "web", reason: "its health check passed at first, and then failed", task: "1")
                )
        )
        #expect(checks.explanation(of: "web") == ["It was stopped, because it was idle."])
    }

    @Test mutating func `excuses crashes while another service's name does not resolve yet`() {
        let services = [SwarmSample.service("site_gate"), SwarmSample.service("site_web")]
        let crashes: [String] = ["2", "3"].map {
            SwarmSample.task($0, "failed", name: "site_gate.1", desired: "shutdown", error: "task: non-zero exit (1)")
        }
        _ = next(services, crashes + [SwarmSample.task("1", "starting")], [check("1")])
        let step = next(services, crashes + [SwarmSample.task("1", "running")], [])
        #expect(step == .waiting("gate 0 of 1"))
    }
}
