import AgentAPI
import Planning
import Platform
import Systems
import Testing

@testable import Operations

@Suite struct `Rebooting a host` {
    private static func estate(_ troubles: [(String, FakeEstate.Trouble)] = []) -> FakeEstate {
        FakeEstate { state in
            state.services = ["site_web": .init(replicas: 3)]
            state.troubles = troubles
        }
    }

    private static func reboot(
        _ estate: FakeEstate,
        upgrades: Bool = false,
        time: Stopwatch = ExecutionTests.stopwatch()
    ) async throws {
        let rebooter = HostRebooter(host: "b", hasCeph: false, upgrades: upgrades, time: time) { look in
            try await look(estate)
        }
        try await rebooter.run(timeout: .seconds(20), followsServices: true, permit: { _ in }) { estate.say($0) }
    }

    private static func isDone(_ estate: FakeEstate) -> Bool {
        let now = estate.now
        return now.boots == ["b": 2] && now.drained.isEmpty && now.notes.isEmpty
    }

    @Test func `it is drained first, and takes services again afterwards`() async throws {
        let estate = Self.estate()
        try await Self.reboot(estate)
        #expect(estate.said == ["draining it", "rebooting"])
        #expect(Self.isDone(estate))
    }

    @Test(arguments: ["--label-add", "systemctl reboot", "--label-rm"], [true, false])
    func `the host reboots exactly once despite a lost request or response`(request: String, isDone: Bool) async throws
    {
        let estate = Self.estate([(request, isDone ? .answerIsLost : .requestIsLost)])
        try await Self.reboot(estate)
        #expect(Self.isDone(estate))
    }

    @Test(arguments: ["--label-add", "systemctl reboot", "--label-rm"])
    func `another manager continues when one dies between two steps`(request: String) async throws {
        let estate = Self.estate([(request, .death("a"))])
        try await Self.reboot(estate)
        #expect(Self.isDone(estate))
    }

    @Test func `a host that dies before its reboot is waited for, and the same command goes on`() async throws {
        let estate = Self.estate([("/v1/database/leave", .death("b"))])
        let failure = Failure(
            .timeout,
            "the reboot timed out waiting for the host to respond",
            host: "b",
            next: "check `trivet status` and `trivet storage`, then run the same command again to continue"
        )
        await #expect(throws: failure) { try await Self.reboot(estate) }
        #expect(estate.said == ["draining it", "rebooting", "waiting for the host to respond"])
        estate.change { state in
            state.down = []
            state.boots["b"] = 2
        }
        try await Self.reboot(estate)
        #expect(Self.isDone(estate))
    }

    @Test func `after Ctrl-C during the reboot the same command finishes it`() async throws {
        let estate = Self.estate()
        let cut = Stopwatch(now: { .zero }, sleep: { _ in throw CancellationError() })
        await #expect(throws: CancellationError.self) { try await Self.reboot(estate, time: cut) }
        #expect(estate.now.drained == ["b"])
        try await Self.reboot(estate)
        #expect(Self.isDone(estate))
    }

    @Test(arguments: [FakeEstate.Trouble.answerIsLost, .requestIsLost])
    func `an upgrade that is cut off leaves the host drained, and the same command finishes it`(
        trouble: FakeEstate.Trouble
    ) async throws {
        let estate = Self.estate([("\ninstall'", trouble)])
        estate.change { $0.behind = ["b"] }
        let lost = Failure(.unreachable, "the connection to the host was lost", host: "b")
        await #expect(throws: lost) { try await Self.reboot(estate, upgrades: true) }
        #expect(estate.said == ["downloading its packages", "draining it", "upgrading runc"])
        #expect(estate.now.drained == ["b"])
        try await Self.reboot(estate, upgrades: true)
        #expect(Self.isDone(estate))
        #expect(estate.now.behind.isEmpty)
    }

    @Test func `a single server is drained only for the reboot that an upgrade asks for`() async throws {
        let estate = FakeEstate(["b"]) { $0.behind = ["b"] }
        try await Self.reboot(estate, upgrades: true)
        #expect(estate.said == ["downloading its packages", "upgrading runc", "draining it", "rebooting"])
        #expect(Self.isDone(estate))
    }

    @Test func `the next host is left alone while the estate is worse than before`() async throws {
        let estate = Self.estate()
        let look = { @Sendable in
            try await estate.ask(StatusAPI.estate)
        }
        let before = try await look()
        try await HostRebooter.settle(
            after: "b",
            before: before,
            force: true,
            time: ExecutionTests.stopwatch(),
            look: look
        )
        estate.change { $0.down = ["c"] }
        let failure = await #expect(throws: Failure.self) {
            try await HostRebooter.settle(
                after: "b",
                before: before,
                force: true,
                time: ExecutionTests.stopwatch(),
                look: look
            )
        }
        #expect(failure?.words?.contains("c does not respond") == true)
    }
}
