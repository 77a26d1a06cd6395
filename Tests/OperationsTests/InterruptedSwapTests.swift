import EngineTypes
import Estate
import FoundationEssentials
import Planning
import Systems
import Testing

@testable import Hosts
@testable import Operations

@Suite(.serialized) struct `An interrupted data swap` {
    private let world: SwapWorld

    init() async throws { world = try await SwapWorld() }

    private var replicas: [String: Int] { world.estate.now.services.mapValues(\.replicas) }

    private func loseThePages() async {
        await world.disturb({ $0.crashesWhileRenaming = "site_pages" }, { try await world.replace("site_pages") })
    }

    private func mixTheData() async {
        await world.disturb({ $0.troubles = [("/v1/volumes/replace", .crash)] }, { try await world.rollBack() })
    }

    @Test func `replacing another volume starts only the services that have all their volumes`() async throws {
        await loseThePages()
        try await world.replace("site_media")
        #expect(world.active == ["stats_reader"])
        try await world.finishSwaps()
        #expect(replicas == SwapWorld.replicas)
    }

    @Test func `neither apply nor a confirmed resume starts a service without its volume`() async throws {
        await loseThePages()
        #expect(try await world.apply() == ["stats_reader"])
        let failure = await #expect(throws: Failure.self) { try await world.change(.resume, "site_web", agrees: true) }
        #expect(failure?.next == "trivet volume replace site_pages copy0")
        #expect(world.active == ["stats_reader"])
    }

    @Test(arguments: [true, false])
    func `apply or the same command starts the services once the volume is in place`(byApply: Bool) async throws {
        await world.disturb({ $0.troubles = [("--label-rm", .crash)] }, { try await world.replace("site_pages") })
        #expect(world.active == ["stats_reader"])
        if byApply { try await world.apply() } else { try await world.finishSwaps() }
        #expect(replicas == SwapWorld.replicas)
    }

    @Test func `no stack is deployed or removed until its rollback has finished`() async throws {
        await mixTheData()
        #expect(try await world.apply().isEmpty)
        #expect(await world.refusal(toRemove: "site")?.kind == .refused)
        try await world.rollBack()
        #expect(replicas == SwapWorld.replicas)
    }

    @Test func `a stack without a change is checked while a swap holds its services`() async throws {
        await mixTheData()
        let services = try await world.services().map { $0.observed(in: "site") }
        let json = String(decoding: try JSONEncoder().encode(Stack.Observed(services: services)), as: UTF8.self)
        let observed = [Observation(json: json), Stack.absent, Observation(json: nil)]
        #expect(StackDataCheck.heldStacks(["site", "new", "unread"], observed) == ["site"])
    }

    @Test func `resume asks before it starts a service on mixed data, even after a pause`() async throws {
        await mixTheData()
        try await world.change(.pause, "site_web")
        let failure = await #expect(throws: Failure.self) { try await world.change(.resume, "site_web") }
        #expect(failure?.kind == .declined)
        #expect(world.estate.said.contains { $0.contains("`trivet update rollback site_web --with-data` finishes it") })
        try await world.change(.resume, "site_web", agrees: true)
        #expect(world.active == ["site_web"])
    }

    @Test func `a running job is waited for before any service stops`() async throws {
        world.estate.change {
            $0.services["trivet-job-report"] = .init(volume: "site_media", labels: [Labels.run: "1"])
        }
        let failure = await #expect(throws: Failure.self) { try await world.rollBack() }
        #expect(failure?.what.hasSuffix("timed out waiting for trivet-job-report to end") == true)
        #expect(replicas["site_web"] == 2)
    }

    @Test func `a rollback that cannot stop every service starts the others again`() async throws {
        world.estate.change { $0.services["site_worker"]?.refusesUpdates = true }
        await #expect(throws: Failure.self) { try await world.rollBack() }
        #expect(world.estate.now.heard.contains { $0.contains("--replicas 0") && $0.contains("site_web") })
        #expect(replicas == SwapWorld.replicas)
    }

    @Test func `the rollback of an earlier release holds until it is repeated`() async throws {
        world.estate.change { state in
            state.services["site_web"]?.replicas = 0
            state.services["site_web"]?.labels = [Labels.paused: "2", Labels.held: ""]
        }
        #expect(try await world.apply().isEmpty)
        try await world.rollBack()
        #expect(replicas == SwapWorld.replicas)
    }

    @Test func `no sequence of commands and crashes starts a service or job on missing or mixed data`() async throws {
        let start = world.estate.now
        var dangerousSteps = 0
        for seed in 1...UInt64(24) {
            world.estate.change { $0 = start }
            var dice = Dice(state: seed)
            var paused: Set<String> = []
            for step in 1...10 {
                let comment: Comment = "seed \(seed), step \(step)"
                let deployed = try await act(&dice, paused: &paused)
                try #require(world.active.isDisjoint(with: world.endangered), comment)
                try #require(deployed.isDisjoint(with: world.endangered), comment)
                try #require(world.active.isDisjoint(with: paused), comment)
                if !world.endangered.isEmpty { dangerousSteps += 1 }
            }
            try await world.finishSwaps()
            #expect(world.endangered.isEmpty, "seed \(seed)")
            let expected = SwapWorld.replicas.merging(paused.map { ($0, 0) }) { $1 }
            #expect(replicas == expected, "seed \(seed)")
        }
        #expect(dangerousSteps > 24)
    }

    /// Runs one random command, and returns the services that it has deployed.
    private func act(_ dice: inout Dice, paused: inout Set<String>) async throws -> Set<String> {
        let service = dice.pick(SwapWorld.replicas.keys.sorted())
        let volume = dice.pick(SwapWorld.volumes)
        let trouble: FakeEstate.Trouble = dice.pick([.crash, .crash, .answerIsLost, .requestIsLost])
        let request = dice.pick(["--replicas 0", "RENAME TABLE", "/v1/volumes/replace", "--replicas 1"])
        let offset = dice.pick(Array(0..<200))
        let faults: [(inout FakeEstate.State) -> Void] = [
            { _ in }, { $0.crashesWhileRenaming = volume }, { $0.troubles = [(request, trouble)] },
            { $0.numberedTroubles = [$0.heard.count + offset: trouble] },
        ]
        let fault = dice.pick(faults)
        switch dice.pick(Array(0..<9)) {
        case 0, 1: await world.disturb(fault) { try await world.replace(volume) }
        case 2, 3: await world.disturb(fault) { try await world.rollBack() }
        case 4, 5: return try await world.apply()
        case 6, 7: if (try? await world.change(.resume, service)) != nil { paused.remove(service) }
        default:
            try await world.change(.pause, service)
            paused.insert(service)
        }
        return []
    }
}

private struct Dice {
    var state: UInt64

    mutating func pick<Value>(_ values: [Value]) -> Value {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return values[Int(state >> 33) % values.count]
    }
}
