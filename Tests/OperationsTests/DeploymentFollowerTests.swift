import Estate
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Operations

@Suite struct `Following a deployment` {
    /// Its stacks are being updated.
    private static let hosts = FakeHosts(["a"]) { command in
        if command.arguments.contains("info") {
            return #"{"NodeID":"1","LocalNodeState":"active","ControlAvailable":true}"#
        }
        return ""
    } agent: {
        SwarmSample(services: ["blog_app", "site_web"].map { SwarmSample.service($0, update: "updating") }).answer(
            $0.path
        )
    }

    private static func follow(stopping: Bool) async -> (failures: [Failure], said: [String]) {
        let steps = ["blog", "site"].map { name in
            Plan.Step(
                host: nil,
                system: SystemName("stacks"),
                resource: ResourceID(kind: Stack.kind, name: name),
                change: Change(.change, "deploy"),
                stage: 0
            )
        }
        let time = ExecutionTests.stopwatch()
        let follower = await DeploymentFollower.begin(Plan(estate: "tern", steps: steps), of: hosts, time: time)
        let said = Mutex<[String]>([])
        let failures = await follower.follow(
            ["almanac", "blog", "site"].map { StackSpec(name: $0, compose: "") },
            timeout: .seconds(300),
            stopping: { stopping }
        ) { line in
            said.withLock { $0.append(line) }
        }
        return (failures, said.withLock { $0 })
    }

    @Test func `after Ctrl-C one stack is named, and no other is waited for`() async {
        let left = Failure(
            .interrupted,
            "you stopped watching the stack blog; Swarm continues the roll-out",
            next: "run `trivet ps blog` to see the progress"
        )
        #expect(await Self.follow(stopping: true) == ([left], []))
    }

    @Test func `the stacks of a first apply are waited for, although no Swarm existed before it`() async {
        let hasSwarm = Mutex(false)
        let hosts = FakeHosts(["a"]) { _ in
            let state = hasSwarm.withLock { $0 } ? "active" : "inactive"
            return #"{"NodeID":"1","LocalNodeState":"\#(state)","ControlAvailable":true}"#
        } agent: {
            let task = SwarmSample.task("t", "pending", error: "no suitable node (missing plugin on 1 node)")
            return SwarmSample(services: [SwarmSample.service("site_web")], tasks: [task]).answer($0.path)
        }
        let stack = ResourceID(kind: Stack.kind, name: "site")
        let step = Plan.Step(
            host: nil,
            system: SystemName("stacks"),
            resource: stack,
            change: Change(.create, "deploy"),
            stage: 0
        )
        let follower = await DeploymentFollower.begin(
            Plan(estate: "tern", steps: [step]),
            of: hosts,
            time: ExecutionTests.stopwatch()
        )
        hasSwarm.withLock { $0 = true }
        let failures = await follower.follow(
            [StackSpec(name: "site", compose: "")],
            timeout: .seconds(300),
            stopping: { false }
        ) { _ in }
        #expect(failures.map(\.kind) == [.timeout])
        #expect(failures.first?.description.contains("takes up to 20 s") == true, "\(failures)")
    }

    @Test func `each stack that changes is waited for in its turn, and each that is late is named`() async {
        let (failures, said) = await Self.follow(stopping: false)
        #expect(said == ["blog: waiting for app 0 of 1", "site: waiting for web 0 of 1"])
        #expect(failures.map(\.kind) == [.timeout, .timeout])
    }
}
