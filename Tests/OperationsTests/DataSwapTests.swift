import DataStores
import Planning
import Systems
import Testing

@testable import Operations

@Suite struct `Replacing a volume` {
    private static let outcome = "site_pages is replaced; `trivet volume replace site_pages old` undoes it"

    private static func estate(_ set: (inout FakeEstate.State) -> Void = { _ in }) -> FakeEstate {
        FakeEstate { state in
            state.volumes = ["site_pages", "copy"]
            state.services = ["site_web": .init(replicas: 2, volume: "site_pages")]
            set(&state)
        }
    }

    private static func replace(
        _ estate: FakeEstate,
        stopping: @escaping @Sendable () -> Bool = { false }
    ) async throws -> String {
        let bench = try await Workbench()
        let context = bench.context(estate, operator: FakeOperator(pressedControlC: stopping))
        var replacer = try DataReplacer(context, store: VolumeStore(), name: "site_pages", other: "copy")
        replacer.replacement.aside = "old"
        try await replacer.confirmAndRun()
        return estate.said.last ?? ""
    }

    private static func failures(_ body: () async throws -> String) async -> [Failure] {
        do {
            _ = try await body()
            return []
        } catch { return (error as? Failures)?.all ?? [Failure.of(error)] }
    }

    @Test func `each step and each wait is reported`() async throws {
        let estate = Self.estate { $0.usedFor = 2 }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(
            estate.said == [
                "  ~ site_pages: replace its files with those of copy, and keep the old files in old; services that use it are stopped meanwhile",
                "site_web is stopped; if this is interrupted, `trivet volume replace site_pages copy` finishes it",
                "replacing site_pages with copy", "waiting: the volume site_pages is used by a container",
                "site_web is running again", Self.outcome,
            ]
        )
        #expect(estate.now.volumes == ["site_pages", "old"])
        #expect(estate.now.services["site_web"]?.replicas == 2)
    }

    @Test(arguments: ["--replicas 0", "/v1/volumes/replace", "--replicas 2"], [true, false])
    func `a lost answer does not stop it`(request: String, isDone: Bool) async throws {
        let estate = Self.estate { $0.troubles = [(request, isDone ? .answerIsLost : .requestIsLost)] }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(estate.now.volumes == ["site_pages", "old"])
        #expect(estate.now.services["site_web"]?.replicas == 2)
    }

    @Test(arguments: ["--replicas 0", "/v1/volumes/replace", "--replicas 2"])
    func `another host continues when the manager dies`(request: String) async throws {
        let estate = Self.estate { $0.troubles = [(request, .death("a"))] }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(estate.now.volumes == ["site_pages", "old"])
        #expect(estate.now.services["site_web"]?.replicas == 2)
    }

    @Test func `it waits for an agent that responds late`() async throws {
        let estate = Self.estate { $0.lateAgents = ["b", "b"] }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(estate.said.dropFirst().first == "waiting for the agent of b to respond")
    }

    @Test(arguments: [false, true])
    func `it changes nothing while an agent stays silent, and does not wait for a host that is down`(isDown: Bool) async
    {
        let estate = Self.estate { state in
            state.lateAgents = Array(repeating: "b", count: 1000)
            state.down = isDown ? ["b"] : []
        }
        estate.connect()
        let failures = await Self.failures { try await Self.replace(estate) }
        #expect(failures.map(\.what) == ["b does not respond, and may be using the volume site_pages"])
        #expect(estate.said.contains("waiting for the agent of b to respond") == !isDown)
        #expect(estate.now.volumes == ["site_pages", "copy"])
        #expect(estate.now.services["site_web"]?.replicas == 2)
    }

    @Test func `a name conflict leaves the volumes unchanged and restarts the services`() async {
        let estate = Self.estate { $0.volumes.insert("old") }
        let failures = await Self.failures { try await Self.replace(estate) }
        #expect(failures == [Failure(.invalid, "the volume old already exists")])
        #expect(estate.now.volumes == ["site_pages", "copy", "old"])
        #expect(estate.said.last == "site_web is running again")
    }

    @Test func `a refused exchange restarts the services even if other volumes have appeared meanwhile`() async {
        let estate = Self.estate { $0.usedFor = 1000 }
        let failures = await Self.failures {
            try await Self.replace(estate) {
                estate.change { $0.volumes.insert("new\($0.usedFor)") }
                return false
            }
        }
        #expect(failures.map(\.kind) == [.refused])
        #expect(estate.now.services["site_web"]?.replicas == 2)
    }

    @Test func `a service that fails to restart is reported along with the finished replacement`() async {
        let estate = Self.estate()
        let failures = await Self.failures {
            try await Self.replace(estate) {
                estate.change { $0.services["site_web"]?.isStuck = true }
                return false
            }
        }
        #expect(failures.map(\.kind) == [.timeout])
        #expect(
            failures.first?.what
                == "the change to site_web is not complete: waiting for site_web 0 of 2 (no suitable node)"
        )
        #expect(estate.said.last == Self.outcome)
    }

    @Test func `Ctrl-C before the exchange starts the services again, and the same command finishes the work`()
        async throws
    {
        let estate = Self.estate()
        let failures = await Self.failures {
            try await Self.replace(estate) { estate.now.services["site_web"]?.replicas == 0 }
        }
        #expect(failures.map(\.what) == ["interrupted: site_pages was not replaced"])
        #expect(failures.map(\.kind) == [.interrupted])
        #expect(estate.now.volumes == ["site_pages", "copy"])
        #expect(estate.said.last == "site_web is running again")
        #expect(try await Self.replace(estate) == Self.outcome)
    }

    @Test(arguments: [("replacement", 2), ("", 0), (nil, 0)] as [(String?, Int)])
    func `it starts a service that a cut-off replacement has stopped, but none that a rollback or a person has`(
        hold: String?,
        replicas: Int
    ) async throws {
        let estate = Self.estate { state in
            state.services["site_web"]?.replicas = 0
            state.services["site_web"]?.labels = ["trivet.paused": "2", "trivet.undoing": hold].compactMapValues(\.self)
        }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(estate.now.services["site_web"]?.replicas == replicas)
    }

    @Test func `a second run that is interrupted starts no service on a volume that the first has set aside`() async {
        let estate = Self.estate { state in
            state.volumes = ["earlier", "copy"]
            state.services["site_web"]?.replicas = 0
            state.services["site_web"]?.labels = ["trivet.paused": "2", "trivet.undoing": "replacement"]
        }
        let failures = await Self.failures {
            try await Self.replace(estate) { estate.now.services["site_web"]?.labels["trivet.swaps"] != nil }
        }
        #expect(failures.first?.kind == .interrupted)
        #expect(
            failures.last?.what
                == "the replacement of site_pages did not finish, so its volume may be missing, and its services stay stopped"
        )
        #expect(estate.now.services["site_web"]?.replicas == 0)
    }

    @Test func `a rerun after an interruption names the services that still have no tasks`() async throws {
        let estate = Self.estate { $0.services["site_web"]?.replicas = 0 }
        #expect(try await Self.replace(estate) == Self.outcome)
        #expect(
            estate.said.dropFirst().first
                == "site_web has no tasks; run `trivet apply` to restore the replica count from its Compose file"
        )
    }
}
