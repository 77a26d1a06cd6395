import EngineTypes
import Estate
import Planning
import Synchronization
import Systems
import Testing

@testable import Operations

@Suite struct `Every swap plan` {
    private enum Phase: CaseIterable { case describe, prepare, check, exchange }
    private enum Fault: CaseIterable { case failureBefore, failureAfter, controlC }

    /// A fault that waits in one phase of a step.
    private final class Trap: Sendable {
        let phase: Phase
        let fault: Fault
        private let fired = Mutex(false)

        init(_ fault: Fault, in phase: Phase) {
            self.phase = phase
            self.fault = fault
        }

        var hasFired: Bool { fired.withLock { $0 } }

        func enter(_ now: Phase) throws {
            guard now == phase else { return }
            fired.withLock { $0 = true }
            if fault == .failureBefore { throw Failure(.refused, "the step failed before its work") }
        }

        func leave(_ now: Phase) throws {
            if now == phase, fault == .failureAfter { throw Failure(.unreachable, "the step's response was lost") }
        }
    }

    private struct TrappedStep: SwapStep {
        var step: any SwapStep
        let trap: Trap

        var preparesUnderLock: Bool { step.preparesUnderLock }
        var hold: ServiceHold? { step.hold }

        func describe(via access: SwapAccess) async throws -> [String] {
            try trap.enter(.describe)
            let lines = try await step.describe(via: access)
            try trap.leave(.describe)
            return lines
        }

        mutating func prepare(via access: SwapAccess) async throws {
            try trap.enter(.prepare)
            try await step.prepare(via: access)
            try trap.leave(.prepare)
        }

        mutating func check(via access: SwapAccess) async throws {
            try trap.enter(.check)
            try await step.check(via: access)
            try trap.leave(.check)
        }

        mutating func exchange(via access: SwapAccess) async throws -> SwapResult {
            do { try trap.enter(.exchange) } catch { return .unchanged(after: error) }
            let result = try await step.exchange(via: access)
            try trap.leave(.exchange)
            return result
        }

        mutating func discard(via access: SwapAccess) async { await step.discard(via: access) }
        mutating func finish(via access: SwapAccess) async { await step.finish(via: access) }
    }

    /// One run of a scenario with a fault, and the repetition of its command.
    private struct Trial {
        let scenario: SwapScenario
        let bench: Workbench
        let estate: FakeEstate
        let comment: Comment

        init(_ scenario: SwapScenario, _ bench: Workbench, _ comment: Comment) async throws {
            self.scenario = scenario
            self.bench = bench
            self.comment = comment
            estate = try await scenario.makeEstate(on: bench)
        }

        private var restored: Set<String> { estate.now.restored.intersection(scenario.data) }
        private var old: Set<String> { scenario == .undo ? scenario.data : [] }
        private var new: Set<String> { scenario == .undo ? [] : scenario.data }
        private var isRunning: Bool { estate.now.services.values.allSatisfy { $0.replicas == 1 && $0.labels.isEmpty } }

        /// Runs the command, and returns its errors.
        func run(by person: FakeOperator = FakeOperator(), edit: (inout SwapPlan) -> Void = { _ in }) async -> [Failure]
        {
            do {
                try await scenario.run(on: estate, bench, by: person, edit: edit)
                return []
            } catch {
                return (error as? Failures)?.all ?? [Failure.of(error)]
            }
        }

        func expectUntouched(after failures: [Failure]) {
            #expect(!failures.isEmpty, comment)
            #expect(restored == old, comment)
            #expect(estate.now.stagedLoads.isEmpty, comment)
            #expect(isRunning, comment)
        }

        /// Expects that nothing runs on mixed data, and that the errors name the command that starts what is stopped.
        func expectSafety(after failures: [Failure]) async throws {
            if failures.isEmpty { return expectDone() }
            let services = try await SwarmManager("a", of: estate).services()
            guard let swap = PendingSwap.all(among: services).first else {
                #expect(isRunning, comment)
                #expect(restored == old || (restored == new && scenario.heldService == nil), comment)
                return
            }
            let users = services.filter { swap.affects($0) && $0.spec.name != "site_db" }.map(\.spec.name)
            let replicas: [Int?] = users.map { estate.now.services[$0]?.replicas }
            let advice: String = failures.last?.next ?? ""
            #expect(Set(replicas) == [0], comment)
            #expect(advice.contains(swap.command), comment)
        }

        /// Repeats the command if there is work left, and expects that it completes the swap.
        func expectWayForward() async {
            if restored != new || !isRunning {
                let failures = await run()
                #expect(failures == [], comment)
            }
            expectDone()
        }

        func expectDone() {
            let state = estate.now
            let originals = state.volumes.union(state.databases).subtracting(state.restored)
            #expect(restored == new, comment)
            #expect(isRunning, comment)
            #expect(originals.count == 3, comment)
            #expect(state.stagedLoads.isEmpty, comment)
        }
    }

    @Test(arguments: SwapScenario.allCases)
    func `keeps the data whole and can be finished after a failure or Ctrl-C in any phase of any step`(
        scenario: SwapScenario
    ) async throws {
        let bench = try await scenario.makeBench()
        var count = 0
        let undisturbed = try await Trial(scenario, bench, "no fault")
        let none = await undisturbed.run(edit: { count = $0.steps.count })
        try #require(none == [])
        undisturbed.expectDone()
        for index in 0..<count {
            for trap in Phase.allCases.flatMap({ phase in Fault.allCases.map { Trap($0, in: phase) } }) {
                let trial = try await Trial(scenario, bench, "\(trap.fault) in \(trap.phase) of step \(index)")
                let person = FakeOperator(pressedControlC: { trap.fault == .controlC && trap.hasFired })
                let failures = await trial.run(by: person) {
                    $0.steps[index] = TrappedStep(step: $0.steps[index], trap: trap)
                }
                #expect(trap.hasFired, trial.comment)
                if trap.phase != .exchange { trial.expectUntouched(after: failures) }
                try await trial.expectSafety(after: failures)
                await trial.expectWayForward()
            }
        }
    }

    @Test(arguments: SwapScenario.allCases)
    func `changes nothing after a no, or without the lock`(scenario: SwapScenario) async throws {
        let trial = try await Trial(scenario, scenario.makeBench(), "\(scenario)")
        let declined = await trial.run(by: FakeOperator(agrees: { false }))
        trial.estate.change { $0.lock = "trivet apply" }
        // A load would wait for the lock.
        let locked = await trial.run(edit: { $0.awaitsLock = false })
        #expect((declined + locked).map(\.kind) == [.declined, .locked])
        trial.expectUntouched(after: locked)
        trial.estate.change { $0.lock = nil }
        await trial.expectWayForward()
    }

    @Test(arguments: SwapScenario.allCases.filter { $0.heldService != nil })
    func `survives a failure or Ctrl-C while its services stop, and a crash while they start`(scenario: SwapScenario)
        async throws
    {
        let trial = try await Trial(scenario, scenario.makeBench(), "\(scenario)")
        let (estate, service) = (trial.estate, scenario.heldService ?? "")
        estate.change { $0.services[service]?.refusesUpdates = true }
        trial.expectUntouched(after: await trial.run())
        estate.change { $0.services[service]?.refusesUpdates = false }
        let person = FakeOperator(pressedControlC: { estate.now.services[service]?.replicas == 0 })
        trial.expectUntouched(after: await trial.run(by: person))
        estate.change { $0.troubles = [("--label-rm", .crash)] }
        let failures = await trial.run()
        #expect(estate.now.hasCrashed && !failures.isEmpty)
        estate.change { $0.hasCrashed = false }
        await trial.expectWayForward()
    }

    /// The values of the label `trivet.swaps` as version 323c537a wrote them. Earlier versions wrote no such label, and
    /// only the reason in `trivet.undoing`.
    private static let releasedLabels: [(SwapScenario, String?)] = [
        (.volume, nil), (.rollback, nil),
        (
            .volume,
            #""kind":"replacement","name":"forum_pages","other":"spare_volume","stacks":[],"volumes":["forum_pages"]"#
        ),
        (.rollback, #""kind":"rollback","name":"forum_web","stacks":["forum"],"volumes":["forum_pages"]"#),
        (
            .dump,
            #""kind":"rollback","name":"dump\/site_db","restoreCommand":"trivet restore dump\/site_db --at 2023-11-14T22:13:15Z --replace","stacks":["site"],"volumes":[]"#
        ),
        (
            .stack,
            #""kind":"rollback","name":"stack\/forum","restoreCommand":"trivet restore stack\/forum --at 2023-11-14T22:13:20Z --replace","stacks":["forum"],"stamp":"20231115000000","volumes":["forum_pages"]"#
        ),
        (
            .move,
            #""kind":"rollback","move":"toEstate","name":"the data of forum_db","restoreCommand":"trivet db move forum_db forum","stacks":["forum"],"volumes":[]"#
        ),
    ]

    @Test(arguments: releasedLabels)
    func `finishes what an earlier version began, and starts nothing after another failure`(
        scenario: SwapScenario,
        keys: String?
    ) async throws {
        let trial = try await Trial(scenario, scenario.makeBench(), "\(scenario)")
        let (estate, service) = (trial.estate, scenario.heldService ?? "")
        var labels = ["trivet.paused": "1", "trivet.undoing": scenario == .volume ? "replacement" : ""]
        labels["trivet.swaps"] = keys.map { #"{"staysPaused":false,"swaps":[{"databases":[],\#($0)}]}"# }
        estate.change { state in
            // Without the second label, all volumes of the service would count as being replaced.
            if scenario == .volume { state.services[service]?.moreVolumes = ["forum_pages"] }
            state.services[service]?.replicas = 0
            state.services[service]?.labels = labels
        }
        let held = try await SwarmManager("a", of: estate).services().compactMap { DataHold($0) }
        let written: String? = try held.first?.labels()["trivet.swaps"]
        if keys != nil { #expect(written == labels["trivet.swaps"]) }
        let trap = Trap(.failureBefore, in: .exchange)
        let failures = await trial.run(edit: { $0.steps[0] = TrappedStep(step: $0.steps[0], trap: trap) })
        #expect(trap.hasFired)
        #expect(estate.now.services[service]?.replicas == 0)
        try await trial.expectSafety(after: failures)
        await trial.expectWayForward()
    }
}
