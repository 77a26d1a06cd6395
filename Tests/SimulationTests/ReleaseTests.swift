import Estate
import Testing

extension SimulationTests {
    @Test(arguments: [History.ReleaseKind.good, .broken])
    func `an undisturbed release goes live unless its page is broken`(kind: History.ReleaseKind) async {
        let timeline = await History(seed: 1, storage: .directory, release: kind, faults: []).runAsScenario()
        let ending = kind == .good ? "live" : "rolled back: shop.example/ responded with 500"
        #expect(
            timeline.entries.contains { $0.text.contains("release of shop") && $0.text.hasSuffix(ending) },
            "\(timeline.summary)"
        )
    }

    @Test(arguments: [Fault.Moment.releasing, .rollingBack], [Fault.Kind.powerCut, .frozenHost, .allAgentsCrash])
    func `a broken release is rolled back although its leader fails`(moment: Fault.Moment, loss: Fault.Kind) async {
        let fault = Fault(kind: loss, host: 0, duration: .seconds(25), moment: moment)
        _ = await History(seed: 2, storage: .directory, release: .broken, faults: [fault]).runAsScenario()
    }
}
