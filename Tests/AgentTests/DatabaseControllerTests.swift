import Estate
import Foundation
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

/// A host's MariaDB and the other members, as a test puts them.
final class MemberWorld: Sendable {
    struct State {
        /// What the look at the own host finds.
        var look = HostDatabase(unit: .absent)
        var others: [String: HostDatabase] = [:]
        var refusal: String?
        var isSilent = false
        var asked: [String] = []
        /// Scripts that were run, by their functions.
        var done: [String] = []
        var fails = false
        var pulse: Int?
        /// What was told while the own host was looked at.
        var toldMeanwhile: [HostDatabase.Unit?] = []
        var room: Int?
        var holdsUp = false
        var statement: SlowStatement?
        var isRecovering = false
        var routersConfirm = true
    }

    static let cluster = DatabaseCluster(
        engine: .galera,
        members: ["a", "b", "c"].map { .init(host: $0, address: "10.0.0.1") }
    )

    let state: Mutex<State>
    let journal: Journal
    private let directory: ScratchDirectory

    init(_ change: (inout State) -> Void) throws {
        var first = State()
        change(&first)
        state = Mutex(first)
        directory = try ScratchDirectory()
        journal = try Journal(path: JournalTests.path(), host: "a")
    }

    func change(_ change: (inout State) -> Void) { state.withLock { change(&$0) } }

    func makeController() -> DatabaseController {
        RecordedCommands.current.respond { self.run($0) }
        let itself = Mutex<DatabaseController?>(nil)
        let controller = DatabaseController(
            host: "a",
            config: { Self.cluster },
            dependencies: DatabaseController.Dependencies(
                look: {
                    let told = await itself.withLock(\.self)?.state()?.unit
                    self.change { $0.toldMeanwhile.append(told) }
                    return self.state.withLock { $0.look }
                },
                pulse: { self.state.withLock { $0.pulse } },
                others: { self.state.withLock { $0.others } },
                ask: { host, _ in self.ask(host) },
                room: { self.state.withLock { $0.room } },
                holdsUp: { self.state.withLock { $0.holdsUp } },
                statement: { self.state.withLock { $0.statement } },
                isRecovering: { self.state.withLock { $0.isRecovering } },
                routersConfirm: { self.state.withLock { $0.routersConfirm } }
            ),
            founders: FounderRecord(path: directory["founders.json"]),
            journal: journal
        )
        itself.withLock { $0 = controller }
        return controller
    }

    private func run(_ command: Command) -> CommandResult {
        state.withLock { state in
            let function = String(command.arguments.last?.split(separator: "\n").last?.prefix { $0 != " " } ?? "")
            let short = [
                "recover": "bootstrap", "join_cluster": "join", "set_aside": "aside", "end_connections": "end",
                "note_forks": "note",
            ]
            state.done.append(short[function] ?? function)
            return CommandResult(status: state.fails ? 1 : 0, errors: state.fails ? "no room" : "")
        }
    }

    private func ask(_ host: String) -> DatabaseVote? {
        state.withLock { state in
            state.asked.append(host)
            return state.isSilent ? nil : DatabaseVote(refusal: state.refusal)
        }
    }

    static func down(_ change: Int) -> HostDatabase { HostDatabase(unit: .failed, position: .init("abc", change)) }

    static func running(_ change: Int, isPrimary: Bool = true) -> HostDatabase {
        HostDatabase(unit: .running, live: .init(isPrimary: isPrimary, size: 3, position: .init("abc", change)))
    }

    static func synced(_ change: Int) -> HostDatabase {
        HostDatabase(unit: .running, live: .init(isPrimary: true, position: .init("abc", change)))
    }
}

@Suite(.testClock, .recordedCommands) struct `An agent and its member of the database` {
    @Test func `after a total outage the most advanced member bootstraps with the others' votes`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.down(8), "c": MemberWorld.down(9)]
        }
        await world.makeController().pass()
        #expect(world.state.withLock { $0.asked } == ["b", "c"])
        #expect(world.state.withLock { $0.done } == ["bootstrap"])
        #expect(try await world.journal.entries(limit: 9).contains { $0.what == "database recovered" })
    }

    @Test func `a member with older data does not bootstrap the cluster`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(8)
            $0.others = ["b": MemberWorld.down(9), "c": MemberWorld.down(9)]
        }
        await world.makeController().pass()
        #expect(world.state.withLock { $0.done }.isEmpty)
    }

    @Test(arguments: ["it already voted for c", nil])
    func `a member does not bootstrap without votes, and requests them again`(refusal: String?) async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.down(9), "c": MemberWorld.down(9)]
            $0.refusal = refusal
            $0.isSilent = refusal == nil
        }
        let controller = world.makeController()
        await controller.pass()
        #expect(world.state.withLock { $0.done }.isEmpty)
        TestClock.current.advance(seconds: 3)
        world.change {
            $0.refusal = nil
            $0.isSilent = false
        }
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["bootstrap"])
    }

    @Test func `a majority waits 15 seconds for a missing member before it bootstraps`() async throws {
        let members = ["u1", "u2", "u3"]
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.look.view = .init(number: 3, members: ["u1", "u2", "u3"], own: "u1")
            var other = MemberWorld.down(9)
            other.view = .init(number: 3, members: members, own: "u2")
            $0.others = ["b": other]
        }
        let controller = world.makeController()
        await controller.pass()
        TestClock.current.advance(seconds: 14)
        await controller.pass()
        #expect(world.state.withLock { $0.done }.isEmpty)
        TestClock.current.advance(seconds: 1)
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["bootstrap"])
    }

    @Test(arguments: [true, false])
    func `a majority never continues without a member that has restarted the cluster`(isForced: Bool) async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.look.view = .init(number: 3, members: ["u1", "u2", "u3"], own: "u1")
            $0.others = ["b": $0.look, "c": HostDatabase(unit: .starting, isBootstrapping: true)]
            $0.others["b"]?.view?.own = "u2"
        }
        if isForced {
            await world.makeController().pass()
        } else {
            #expect(await world.makeController().answer(.init(host: "c", position: .init("abc", 9))).refusal == nil)
        }
        world.change { $0.others["c"] = nil }
        let restarted = world.makeController()
        await restarted.pass()
        TestClock.current.advance(seconds: 3600)
        await restarted.pass()
        await #expect(throws: Failure.self) {
            try await restarted.recover(.init(without: ["c"], isForced: false, who: "apply"))
        }
        #expect(world.state.withLock { $0.done }.isEmpty)
        #expect(try await world.journal.entries().contains { $0.detail.contains("trivet db recover a") })
        let vote = await restarted.answer(.init(host: "b", position: .init("abc", 9)))
        #expect(vote.refusal == "c cannot be reached, and may have restarted the cluster")

        try await restarted.recover(.init(without: ["c"], isForced: true, who: "operator"))
        #expect(world.state.withLock { $0.done } == ["bootstrap"])
        world.change { $0.look = MemberWorld.synced(10) }
        await restarted.pass()
        #expect(try #require(await restarted.state()).founders == nil)
    }

    @Test func `a member that is ahead of the running cluster sets its data aside before it joins`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(12)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
        }
        let controller = world.makeController()
        await controller.pass()
        #expect(world.state.withLock { $0.done } == [])
        TestClock.current.advance(seconds: 15)
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["aside", "join"])
    }

    @Test func `stale peer reports after a total outage do not cause the newest data to be set aside`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(12)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
        }
        let controller = world.makeController()
        for _ in 0..<4 {
            await controller.pass()
            TestClock.current.advance(seconds: 1)
        }
        // Now they have looked again.
        world.change { $0.others = ["b": MemberWorld.down(9), "c": MemberWorld.down(9)] }
        for _ in 0..<16 {
            await controller.pass()
            TestClock.current.advance(seconds: 1)
        }
        #expect(world.state.withLock { !$0.done.contains("aside") && $0.done.contains("bootstrap") })
    }

    @Test func `a member that stays non-primary for a minute is restarted`()
        async throws
    {
        let world = try MemberWorld {
            $0.look = MemberWorld.running(-1, isPrimary: false)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
        }
        let controller = world.makeController()
        await controller.pass()
        TestClock.current.advance(seconds: 59)
        await controller.pass()
        #expect(world.state.withLock { $0.done }.isEmpty)
        TestClock.current.advance(seconds: 1)
        await controller.pass()
        world.change { $0.look = MemberWorld.down(9) }
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["stop", "join"])
    }

    @Test func `a member leaves when its disk is full, and rejoins when space is free`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.running(9)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
            $0.room = 5 << 20
        }
        let controller = world.makeController()
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["leave"])
        world.change {
            $0.look = MemberWorld.down(9)
            $0.room = 200 << 20
        }
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["leave"])
        world.change { $0.room = 300 << 20 }
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["leave", "join"])
    }

    @Test func `a stalled member leaves the cluster, but not repeatedly within a short time`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.running(9)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
            $0.holdsUp = true
        }
        let controller = world.makeController()
        await controller.pass()
        TestClock.current.advance(seconds: HostDatabase.blockingIdleLimit)
        for _ in 0..<3 { await controller.pass() }
        #expect(world.state.withLock { $0.done } == ["leave"])
        TestClock.current.advance(seconds: 600)
        await controller.pass()
        #expect(world.state.withLock { $0.done } == ["leave", "leave"])
    }

    @Test func `a failed start is retried with backoff`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
            $0.fails = true
        }
        let controller = world.makeController()
        for _ in 0..<20 {
            await controller.pass()
            TestClock.current.advance(seconds: 1)
        }
        #expect(world.state.withLock { $0.done.count } == 4)
    }

    @Test func `a forced recovery needs no votes, and is refused while another member is synced`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(3)
            $0.others = ["b": MemberWorld.down(9)]
        }
        let request = DatabaseRecoveryRequest(without: ["b", "c"], isForced: true, who: "ada")
        try await world.makeController().recover(request)
        #expect(world.state.withLock { $0.asked }.isEmpty)
        #expect(world.state.withLock { $0.done } == ["bootstrap"])
        world.change { $0.others["b"] = MemberWorld.synced(9) }
        await #expect(throws: Planning.Failure.self) { try await world.makeController().recover(request) }
    }

    @Test func `a member votes for only one bootstrap candidate at a time`() async throws {
        let world = try MemberWorld { $0.look = MemberWorld.down(9) }
        let controller = world.makeController()
        #expect(await controller.answer(.init(host: "b", position: .init("abc", 9))).refusal == nil)
        #expect(await controller.answer(.init(host: "c", position: .init("abc", 9))).refusal != nil)
        #expect(await controller.answer(.init(host: "b", position: .init("abc", 8))).refusal != nil)
    }

    @Test func `a member's vote is released once the cluster accepts writes`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.synced(9)]
        }
        let controller = world.makeController()
        #expect(await controller.answer(.init(host: "b", position: .init("abc", 9))).refusal == nil)
        await controller.pass()
        #expect(await controller.answer(.init(host: "c", position: .init("abc", 9))).refusal == nil)
    }

    @Test(arguments: [nil, 8])
    func `a member's cached status is discarded when its server process ends or is replaced`(pulse: Int?) async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.running(9)
            $0.pulse = 7
        }
        let controller = world.makeController()
        await controller.pass()
        #expect(await controller.state()?.isPrimary == true)
        world.change { $0.pulse = pulse }
        #expect(await controller.state()?.unit == .stopping)
        #expect(await controller.state()?.live == nil)
        world.change { $0.look = MemberWorld.down(9) }
        await controller.pass()
        #expect(world.state.withLock { $0.toldMeanwhile.contains(.stopping) && !$0.toldMeanwhile.contains(.running) })
        #expect(await controller.state()?.unit == .failed)
    }
}
