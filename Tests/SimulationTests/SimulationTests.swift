import FoundationEssentials
import Testing

/// Runs three real agents against models of Swarm, Ceph, Galera and Patroni. See docs/internals/simulation.md.
@Suite(.serialized) struct SimulationTests {
    @Test func `the estate stays safe and recovers in every history`() async {
        let selection = SeedSelection()
        let start = ContinuousClock.now
        var count = 0
        for seed in selection.seeds {
            if let limit = selection.timeLimit, .now - start > limit { break }
            let outcome = await History(seed: seed).run()
            count += 1
            if selection.seeds.count == 1 { print(outcome.timeline.complete) }
            guard let violation = outcome.violation else { continue }
            Issue.record(
                "Seed \(seed): \(violation)\n\(outcome.timeline.summary)\nTo see it all, run: scripts/simulate \(seed)"
            )
        }
        let rate = Int(Double(count) * (.seconds(60) / (.now - start)))
        print("Simulated \(count) histories from seed \(selection.seeds.lowerBound), \(rate) a minute.")
    }

    @Test(arguments: [1, 2, 3, 4, 5, 16] as [UInt64])
    func `a seed repeats its history exactly`(seed: UInt64) async {
        let first = await History(seed: seed).run()
        let second = await History(seed: seed).run()
        #expect(first.timeline.entries.contains { $0.kind == .fault })
        #expect(first == second)
    }
}

/// The fixed seeds, or those that `scripts/simulate` has chosen.
private struct SeedSelection {
    var seeds: Range<UInt64> = 1..<81
    var timeLimit: Duration?

    init() {
        let number = { (name: String) in
            ProcessInfo.processInfo.environment["TRIVET_SIMULATION_\(name)"].flatMap { UInt64($0) }
        }
        guard let first = number("SEED") else { return }
        seeds = first..<first + (number("COUNT") ?? 1)
        timeLimit = number("MINUTES").map { .seconds($0 * 60) }
    }
}
