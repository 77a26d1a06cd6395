import Estate
import Testing

/// Histories that random seeds rarely draw. They are written out, because any change to the agent changes what a seed does.
extension SimulationTests {
    @Test(arguments: [Fault.Kind.blackout, .partition], [Fault.Kind.cutOff, .powerCut])
    func `the others never continue without the member that has restarted the database`(
        outage: Fault.Kind,
        loss: Fault.Kind
    ) async {
        await expectSafety(
            seeds: 1...2,
            Fault(kind: outage, host: 0, duration: .seconds(12)),
            Fault(kind: .databaseCrash, host: 1, start: .seconds(5)),
            Fault(kind: .databaseCrash, host: 2, start: .seconds(5)),
            Fault(kind: loss, host: 0, duration: .seconds(220), moment: .restartingDatabase)
        )
    }

    @Test(arguments: [1, 4, 12])
    func `no acknowledged write is lost if the others lag and the writer returns last from an outage`(ticks: Int) async
    {
        await expectSafety(
            seeds: 1...2,
            Fault(kind: .databaseStall, host: 1),
            Fault(kind: .databaseStall, host: 2),
            Fault(kind: .blackout, host: 0, start: World.tick * ticks, duration: .seconds(220))
        )
    }

    @Test func `a joining member gets another donor if the first one has stalled unnoticed`() async {
        await expectSafety(
            seeds: 1...2,
            Fault(kind: .databaseStall, host: 0),
            Fault(kind: .databaseStall, host: 2, start: World.tick * 3)
        )
    }

    @Test func `a late release from a killed agent does not unlock a volume that is in use again`() async {
        await expectSafety(
            seeds: 1...4,
            Fault(kind: .slowCeph, host: 0, duration: .seconds(20)),
            Fault(kind: .redeployment, host: 0),
            Fault(kind: .agentCrash, host: 0, duration: .seconds(1), moment: .releasingVolume),
            Fault(kind: .redeployment, host: 0, start: .seconds(30))
        )
    }

    @Test(arguments: World.hostNames.indices)
    func `a host that receives nothing can no longer write when another takes its volumes over`(host: Int) async {
        await expectSafety(seeds: 1...1, Fault(kind: .deaf, host: host, duration: .seconds(20)))
    }

    @Test(arguments: [Fault.Kind.cutOff, .frozenHost])
    func `a primary of PostgreSQL that returns during its election loses no commit`(loss: Fault.Kind) async {
        for tenths in stride(from: 24, through: 48, by: 4) {
            await expectSafety(
                seeds: 1...1,
                Fault(kind: .unreliable, host: 1, start: .seconds(2), duration: .seconds(tenths % 3)),
                Fault(kind: loss, host: 0, duration: .milliseconds(100 * tenths))
            )
        }
    }

    @Test func `no election of PostgreSQL is called while a standby has failed to fence the primary`() async {
        await expectSafety(
            seeds: 1...6,
            Fault(kind: .unreliable, host: 1, duration: .seconds(15)),
            Fault(kind: .powerCut, host: 0, duration: .seconds(15))
        )
    }

    @Test func `a restarted agent lifts the fence that it had put around PostgreSQL's primary`() async {
        await expectSafety(
            seeds: 1...1,
            Fault(kind: .powerCut, host: 0, duration: .seconds(10)),
            Fault(kind: .agentCrash, host: 1, start: .seconds(8), duration: .seconds(15))
        )
    }

    @Test func `a history reports a fault whose moment never comes`() async {
        let fault = Fault(kind: .powerCut, host: 0, duration: .seconds(1), moment: .mounting)
        let outcome = await History(seed: 1, storage: .directory, faults: [fault]).run()
        #expect(outcome.missedMoments == [.mounting])
    }

    private func expectSafety(seeds: ClosedRange<UInt64>, _ faults: Fault...) async {
        for seed in seeds { _ = await History(seed: seed, faults: faults).runAsScenario() }
    }
}

extension History {
    /// Runs the history, and expects that the estate stays safe and that every fault happens.
    func runAsScenario() async -> Timeline {
        let outcome = await run()
        let (violation, missedMoments) = (outcome.violation, outcome.missedMoments)
        let report: Comment = "Seed \(seed):\n\(outcome.timeline.summary)"
        #expect(violation == nil, report)
        #expect(missedMoments.isEmpty, report)
        return outcome.timeline
    }
}
