import EngineTypes
import Estate
import TestSupport
import Testing

@testable import Systems

struct BackgroundFailoverTests {
    private typealias Changes = BackgroundFailover.Changes
    private static let pausing = Changes(pause: ["id-b", "id-c"])
    private static let vacating = Changes(vacate: ["id-a"])
    private static let constraints = [
        "web": [Labels.notLost], "worker": [Labels.notVacated], "plain": [],
        "pinned": [Labels.notLost, "node.hostname==a"],
    ]

    /// The lost host `a` with its workers, and the hosts `b` and `c`.
    ///
    /// - Parameter tasks: the other tasks, each as `SERVICE STATE HOST`. A task without a host is not assigned.
    private func swarm(_ tasks: String..., workers: Int = 3, isPaused: Bool = false) -> SwarmSnapshot {
        var sample = SwarmSample(nodes: ["a", "b", "c"].map { SwarmSample.node($0) })
        let all = (tasks + repeatElement("worker running a", count: workers)).map { $0.split(separator: " ") }
        for (slot, words) in all.enumerated() {
            let task = SwarmSample.task(
                "t\(slot)",
                "\(words[1])",
                name: "\(words[0]).\(slot)",
                host: "\(words.last ?? "")"
            )
            sample.tasks.append(words.count > 2 ? task : task.replacing("id-pending", with: ""))
        }
        for (name, constraints) in Self.constraints {
            let template = #"{"Placement":{"Constraints":\#(constraints)}}"#
            sample.services.append(#"{"ID":"\#(name)","Spec":{"Name":"\#(name)","TaskTemplate":\#(template)}}"#)
        }
        var swarm = SwarmSnapshot(
            nodes: sample.identifiedNodes,
            services: sample.list("/services"),
            tasks: sample.list("/tasks")
        )
        swarm.nodes[0].spec?.labels = [Labels.lost: "yes"]
        for index in 1...2 where isPaused {
            swarm.nodes[index].spec?.availability = .pause
            swarm.nodes[index].spec?.labels = [Labels.routesFirst: "yes"]
        }
        return swarm
    }

    private func firstChanges(in swarm: SwarmSnapshot) -> Changes {
        var failover = BackgroundFailover()
        return failover.changes(in: swarm, now: .seconds(100))
    }

    @Test func `the survivors are paused only after the routed tasks have their hosts`() {
        #expect(firstChanges(in: swarm("web running a")).isEmpty)
        #expect(firstChanges(in: swarm("web pending")).isEmpty)
        #expect(firstChanges(in: swarm("web starting b")) == Self.pausing)
    }

    @Test func `workers follow once the routes are back`() {
        let changes = firstChanges(in: swarm("web running b", isPaused: true))
        #expect(changes == Changes(resume: ["id-b", "id-c"], vacate: ["id-a"]))
    }

    @Test func `no node is paused while a job has reservations, which Swarm would count when it resumes`() {
        var lost = swarm("web starting b")
        let template = #"{"Resources":{"Reservations":{"MemoryBytes":1000000}}}"#
        let job = #"{"ID":"job","Spec":{"Name":"job","Labels":{"\#(Labels.run)":"1"},"TaskTemplate":\#(template)}}"#
        lost.services += SwarmSample(services: [job]).list("/services")
        #expect(firstChanges(in: lost).isEmpty)
    }

    @Test func `a few workers do not wait`() {
        #expect(firstChanges(in: swarm("web starting b", workers: 2)) == Self.vacating)
    }

    @Test func `workers keep waiting after Swarm has taken them off their host, but only until the limit`() {
        var down = swarm(
            "web starting b",
            "worker pending",
            "worker pending",
            "worker pending",
            workers: 0,
            isPaused: true
        )
        down.nodes[0].status?.state = .down
        var failover = BackgroundFailover()
        let changes = [100, 114, 115].map { failover.changes(in: down, now: .seconds($0)) }
        #expect(changes == [Changes(), Changes(), Changes(resume: ["id-b", "id-c"], vacate: ["id-a"])])
    }

    @Test(arguments: ["web pending", "plain pending"])
    func `the pause ends when any other service needs a host`(task: String) {
        let other = task == "web pending" ? "plain running b" : "web starting b"
        #expect(firstChanges(in: swarm(task, other, isPaused: true)) == Changes(resume: ["id-b", "id-c"]))
    }

    @Test func `nobody waits for a task that is pinned to the lost host, or for a spare replica`() {
        #expect(firstChanges(in: swarm("pinned pending", "web starting b")) == Self.pausing)
        #expect(firstChanges(in: swarm("web pending", "web running b")) == Self.vacating)
    }

    @Test func `nobody waits for a service that was down long before the loss`() {
        let lost = swarm("web starting b")
        var before = lost
        before.nodes[0].spec?.labels = [:]
        var failover = BackgroundFailover()
        let changes = [failover.changes(in: before, now: .seconds(60)), failover.changes(in: lost, now: .seconds(100))]
        #expect(changes == [Changes(), Self.vacating])
    }

    @Test func `a host that returns ends the pause, and workers may use it again`() {
        var recovered = swarm("web starting b", isPaused: true)
        recovered.nodes[0].spec?.labels = [Labels.vacated: "yes"]
        #expect(firstChanges(in: recovered) == Changes(resume: ["id-b", "id-c"], readmit: ["id-a"]))
    }

    @Test(arguments: ["pause", "drain"])
    func `a node that the operator has paused or drained is left as it is`(availability: String) {
        let chosen: JSONValue = ["Availability": .string(availability), "Labels": ["disk": "ssd"]]
        var spec = chosen
        NodePause.begin(in: &spec)
        NodePause.end(in: &spec)
        #expect(spec == chosen)
    }

    @Test func `a node that is drained during the pause stays drained`() {
        var spec: JSONValue = ["Availability": "active", "Labels": ["disk": "ssd"]]
        NodePause.begin(in: &spec)
        #expect(spec["Availability"] == "pause")
        spec["Availability"] = "drain"
        NodePause.end(in: &spec)
        #expect(spec == ["Availability": "drain", "Labels": ["disk": "ssd"]])
    }
}
