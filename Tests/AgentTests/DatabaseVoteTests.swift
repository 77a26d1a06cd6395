import Foundation
import Planning
import Synchronization
import Systems
import TestSupport
import Testing
import Timeouts

@testable import Agent

/// The agent on `a` votes on a restart of the cluster, or asks for one.
@Suite(.testClock, .recordedCommands) struct DatabaseVoteTests {
    private let claim = DatabaseVoteRequest(host: "b", position: HostDatabase.Position("abc", 10))

    @Test func `a member votes against a restart while a missing one may have unconfirmed commits`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.down(10)]
            $0.routersConfirm = false
        }
        let controller = world.makeController()
        await controller.pass()
        let vote = await controller.answer(claim)
        #expect(vote.refusal == "c may have the only copy of the last commits")
    }

    @Test func `transactions that the cluster has abandoned do not outvote a candidate`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(12)
            $0.others = ["b": MemberWorld.down(10), "c": MemberWorld.down(9)]
            $0.others["b"]?.forks = [HostDatabase.Fork(from: HostDatabase.Position("abc", 9), without: ["a"])]
        }
        let controller = world.makeController()
        await controller.pass()
        let vote = await controller.answer(claim)
        #expect(vote.refusal == nil)
    }

    @Test func `a member that has voted for another does not restart the cluster itself`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(10)
            $0.others = ["b": MemberWorld.down(10), "c": MemberWorld.down(10)]
        }
        let controller = world.makeController()
        let vote = await controller.answer(claim)
        await controller.pass()
        #expect(vote.refusal == nil)
        #expect(world.state.withLock { $0.done }.isEmpty)
    }

    @Test func `a member gives no vote while its agent starts it`() async throws {
        let world = try MemberWorld {
            $0.look = MemberWorld.down(9)
            $0.others = ["b": MemberWorld.synced(9), "c": MemberWorld.synced(9)]
        }
        let controller = world.makeController()
        let refusals = Mutex<[String?]>([])
        RecordedCommands.current.respond { [claim] _ in
            let vote = await controller.answer(claim)
            refusals.withLock { $0.append(vote.refusal) }
            return CommandResult(status: 0)
        }
        await controller.pass()
        let all: [String?] = refusals.withLock { $0 }
        #expect(all == ["its agent is starting or stopping MariaDB"])
    }

    @Test func `a synced member copies the record of a restart that left another one out`() async throws {
        let fork = HostDatabase.Fork(from: HostDatabase.Position("abc", 5), without: ["c"])
        let world = try MemberWorld {
            $0.look = MemberWorld.running(9)
            $0.others = ["b": MemberWorld.running(9)]
            $0.others["b"]?.forks = [fork]
        }
        await world.makeController().pass()
        let commands: [Command] = RecordedCommands.current.all
        #expect(commands == [DatabaseCommands.note([fork])])
    }

    @Test func `a restart records whom it leaves out, and must begin before its votes expire`() async throws {
        let world = try MemberWorld { $0.look = MemberWorld.down(9) }
        let request = DatabaseRecoveryRequest(without: ["b", "c"], isForced: true, who: "ada")
        try await world.makeController().recover(request)
        let script: String = RecordedCommands.current.all.last?.arguments.last ?? ""
        let call = String(script.split(separator: "\n").last ?? "")
        let deadline = Int(call.split(separator: " ").last ?? "") ?? Int.max
        let expiry = Int(TaskClock.date.timeIntervalSince1970) + VoteTracker.term
        #expect(call.hasPrefix("recover ") && call.contains(#"["b","c"]"#))
        #expect(deadline < expiry)
    }
}
