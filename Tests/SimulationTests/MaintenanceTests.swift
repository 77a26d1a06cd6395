import Estate
import Testing

/// The agents install new packages, and then move tasks back. The models check the drains.
extension SimulationTests {
    @Test func `all hosts upgrade themselves and reboot once, one at a time`() async {
        let timeline = await History(seed: 1, outdatedHosts: [0, 1, 2], faults: []).runAsScenario()
        let reboots: [String] = timeline.entries.map(\.text).filter { $0.hasSuffix(" reboots") }
        #expect(reboots.sorted() == ["ash reboots", "birch reboots", "cedar reboots"], "\(timeline.complete)")
    }

    @Test func `rebalancing gives an upgraded host its replica back through a temporary one`() async {
        let timeline = await History(seed: 1, outdatedHosts: [1], faults: []).runAsScenario()
        let events: [String] = timeline.entries.filter { $0.kind == .engine }.map(\.text)
        let later = events.drop { $0 != "birch reboots" }
        let move: [String] = later.drop { $0 != "api has 4 replicas" }.filter { $0.hasPrefix("api") }
        let first: String? = move.dropFirst().first
        #expect(first?.hasSuffix("starts on birch") == true, "\(timeline.complete)")
        #expect(move.contains("api has 3 replicas"), "\(timeline.complete)")
    }

    @Test(arguments: [Fault.Kind.powerCut, .agentCrash], [Fault.Moment.draining, .installing, .addingReplica])
    func `an interrupted upgrade or move is finished`(kind: Fault.Kind, moment: Fault.Moment) async {
        let fault = Fault(kind: kind, host: 0, duration: .seconds(10), moment: moment)
        _ = await History(seed: 1, outdatedHosts: [1], faults: [fault]).runAsScenario()
    }
}
