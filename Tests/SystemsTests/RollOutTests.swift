import Planning
import TestSupport
import Testing

@testable import Systems

extension SwarmSample {
    var listing: SwarmListing {
        SwarmListing(services: list("/services"), tasks: list("/tasks"), nodes: identifiedNodes)
    }
}

@Suite struct RollOutTests {
    static func services(update: String? = nil, replicas: Int = 2) -> [String] {
        [SwarmSample.service("site_web", replicas: replicas, update: update)]
    }

    static func judge(_ services: [String], _ tasks: [String], earlier: Set<String> = []) -> RollOut.Judgement {
        RollOut(stack: "site").judge(SwarmSample(services: services, tasks: tasks).listing, earlier: earlier)
    }

    @Test func `a rollout is done when all replicas are running`() {
        let tasks = [SwarmSample.task("1", "running"), SwarmSample.task("2", "running")]
        #expect(Self.judge(Self.services(), tasks) == .done)
        #expect(Self.judge(Self.services(update: "completed"), tasks) == .done)
    }

    @Test func `an update under way is waited for`() {
        let tasks = [SwarmSample.task("1", "running"), SwarmSample.task("2", "running")]
        #expect(Self.judge(Self.services(update: "updating"), tasks) == .waiting("web to stay up"))
        #expect(Self.judge(Self.services(update: "updating"), tasks, earlier: ["1"]) == .waiting("web 1 of 2"))
    }

    @Test func `tasks beyond the replica count are not counted`() {
        let tasks = ["1", "2", "3"].map { SwarmSample.task($0, "running") }
        #expect(Self.judge(Self.services(update: "updating", replicas: 1), tasks) == .waiting("web to stay up"))
    }

    @Test(arguments: ["contains IP address", "or ip-range contain the IP address"])
    func `the network of a removed stack of the same name is no failure of the new one`(wording: String) {
        let words = "invalid config for network site_default: no configured subnet \(wording) 10.201.4.6"
        let tasks = ["1", "2"].map { SwarmSample.task($0, "rejected", desired: "shutdown", error: words) }
        #expect(Self.judge(Self.services(), tasks) == .waiting("web 0 of 2"))
    }

    @Test func `a service that was rolled back serves when its tasks run, all of them of the version before`() {
        func lack(_ state: String, _ tasks: [String], replicas: Int) -> String? {
            RollOut(stack: "site").lack(
                of: "web",
                in: SwarmSample(services: Self.services(update: state, replicas: replicas), tasks: tasks).listing
            )
        }
        let (ready, running) = (SwarmSample.task("1", "ready", desired: "ready"), SwarmSample.task("1", "running"))
        #expect(lack("rollback_started", [ready], replicas: 1) == "web 0 of 1")
        #expect(lack("rollback_started", [running], replicas: 1) == nil)
        #expect(lack("rollback_started", [running, SwarmSample.task("2", "running")], replicas: 2) == "web 2 of 2")
        #expect(lack("rollback_completed", [running, SwarmSample.task("2", "running")], replicas: 2) == nil)
    }

    @Test func `a task that cannot be placed says why`() {
        let tasks = [SwarmSample.task("1", "pending", error: "no suitable node")]
        #expect(Self.judge(Self.services(), tasks) == .waiting("web 0 of 2 (no suitable node)"))
    }

    @Test func `two failed tasks fail the rollout with the task's error`() {
        let failed = [
            SwarmSample.task("1", "rejected", desired: "shutdown", error: "No such image"),
            SwarmSample.task("2", "rejected", desired: "shutdown", error: "No such image"),
        ]
        #expect(
            Self.judge(Self.services(), failed) == .failed(.init(service: "web", reason: "No such image", task: "1"))
        )
        #expect(Self.judge(Self.services(), failed, earlier: ["1", "2"]) == .waiting("web 0 of 2"))
    }

    @Test func `the errors of new tasks are collected by service`() {
        let tasks = SwarmSample(
            services: Self.services(),
            tasks: [SwarmSample.task("1", "rejected", desired: "shutdown", error: "No such image")]
        ).listing
        let complaints = RollOut(stack: "site").complaints(tasks, earlier: [])
        #expect(complaints == ["web": RollOut.TaskError(task: "1", node: "a", words: "No such image")])
        #expect(RollOut(stack: "site").complaints(tasks, earlier: ["1"]).isEmpty)
    }

    @Test func `a task's exit error takes precedence over the next task's scheduling error`() {
        let ended = RollOut.TaskError(task: "1", node: "a", words: "task: non-zero exit (3)")
        let waits = RollOut.TaskError(task: "2", words: "no suitable node")
        #expect(ended.followed(by: waits) == ended)
        #expect(waits.followed(by: ended) == ended)
    }

    @Test func `health check output is kept with the log, even after the container is gone`() {
        var said = RollOut.TaskOutput()
        said.take(.init(lines: "no sun today"))
        said.take(.init(lines: "no sun today", check: "health check: exit code 1: "))
        said.take(nil)
        said.take(.init())
        #expect(said.words == ["no sun today", "health check: exit code 1: "])
    }

    private static func judge(
        _ change: ServiceChange,
        _ tasks: [String],
        replicas: Int = 1,
        isDown: Bool = false
    ) -> RollOut.Judgement {
        RollOut(change, of: "site_web").judge(
            SwarmSample(
                services: services(replicas: replicas),
                tasks: tasks,
                nodes: [SwarmSample.node("a", isDown: isDown)]
            ).listing,
            earlier: ["1"]
        )
    }

    @Test func `a restart is done when new tasks run, and a move when they run on the host`() {
        let (old, new) = (SwarmSample.task("1", "running"), SwarmSample.task("2", "running"))
        #expect(Self.judge(.restart, [old]) == .waiting("site_web 0 of 1"))
        #expect(Self.judge(.restart, [new]) == .done)
        #expect(Self.judge(.move(to: "b"), [new]) == .waiting("site_web 0 of 1"))
        #expect(Self.judge(.move(to: "a"), [new]) == .done)
    }

    @Test func `a pause is done when the last task has stopped, but for those of hosts that are down`() {
        let ending = SwarmSample.task("1", "running", desired: "shutdown")
        #expect(Self.judge(.pause, [ending], replicas: 0) == .waiting("site_web to stop"))
        #expect(Self.judge(.pause, [ending], replicas: 0, isDown: true) == .done)
        #expect(Self.judge(.pause, [], replicas: 0) == .done)
    }

    @Test func `a rolled back update is a failure`() {
        let judgement = Self.judge(Self.services(update: "rollback_completed"), [])
        let reason = "Swarm rolled it back: told so"
        #expect(judgement == .failed(.init(service: "web", reason: reason, task: nil, isRolledBack: true)))
    }

    @Test func `an update that only stops is not called rolled back`() {
        let judgement = Self.judge(Self.services(update: "paused"), [])
        #expect(judgement == .failed(.init(service: "web", reason: "Swarm paused the update: told so", task: nil)))
    }
}
