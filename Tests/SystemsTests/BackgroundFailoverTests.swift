import EngineTypes
import Estate
import Systems
import TestSupport
import Testing

struct BackgroundFailoverTests {
    /// The lost host `a` with its workers, and one task of `web`.
    private func swarm(web state: String, on host: String, workers: Int) -> SwarmSnapshot {
        var sample = SwarmSample(tasks: [SwarmSample.task("web", state, name: "web.1", host: host)])
        for slot in 1...workers { sample.tasks.append(SwarmSample.task("t\(slot)", "running", name: "worker.\(slot)")) }
        for (name, constraint) in ["web": Labels.notLost, "worker": Labels.notVacated] {
            let template = #"{"Placement":{"Constraints":["\#(constraint)"]}}"#
            sample.services.append(#"{"ID":"\#(name)","Spec":{"Name":"\#(name)","TaskTemplate":\#(template)}}"#)
        }
        var swarm = SwarmSnapshot(
            nodes: sample.list("/nodes"),
            services: sample.list("/services"),
            tasks: sample.list("/tasks")
        )
        swarm.nodes[0].spec?.labels = [Labels.lost: "yes"]
        return swarm
    }

    @Test(arguments: [
        ("running", "a", 3, true), ("starting", "b", 3, true), ("running", "b", 3, false), ("starting", "b", 2, false),
    ])
    func `many workers wait up to five seconds for the others`(state: String, host: String, workers: Int, waits: Bool) {
        let lost = swarm(web: state, on: host, workers: workers)
        var failover = BackgroundFailover()
        let early = failover.changes(in: lost, now: .seconds(100))
        let late = failover.changes(in: lost, now: .seconds(105))
        #expect(early.isEmpty == waits)
        #expect(late == ["id-a": true])
    }

    @Test func `workers may use a host again once it has recovered`() {
        var recovered = swarm(web: "running", on: "b", workers: 1)
        recovered.nodes[0].spec?.labels = [Labels.vacated: "yes"]
        var failover = BackgroundFailover()
        let changes = failover.changes(in: recovered, now: .zero)
        #expect(changes == ["id-a": false])
    }
}
