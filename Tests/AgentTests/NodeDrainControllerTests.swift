import Engines
import FoundationEssentials
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent
@testable import Platform

@Suite(.recordedCommands) struct NodeDrainControllerTests {
    /// Docker on the host of node `a`.
    final class Swarm: Docker.SwarmSource {
        let roster = Docker.Roster()
        let leader: String
        let labels: Mutex<[String: String]>
        let drained = Mutex<Set<String>>([])

        init(leader: String = "a", labels: [String: String] = [:]) {
            self.leader = leader
            self.labels = Mutex(labels)
        }

        func run(_ command: Command) -> CommandResult {
            let words = command.arguments
            let id = words.last ?? ""
            let label = words.first { $0.hasPrefix(HostReboot.label + "=") }?.split(separator: "=").last
            labels.withLock { $0[id] = label.map(String.init) }
            drained.withLock { if label == nil { $0.remove(id) } else { $0.insert(id) } }
            return CommandResult(status: 0)
        }

        func answer(_ target: String) -> String {
            guard target != "/info" else { return #"{"Swarm":{"NodeID":"a"}}"# }
            let nodes = ["a", "b", "c"].map { id in
                SwarmSample.node(
                    id,
                    isLeader: id == leader,
                    isDrained: drained.withLock { $0.contains(id) },
                    note: labels.withLock { $0[id] }
                )
            }
            return SwarmSample(nodes: nodes).answer(target).replacing("id-", with: "")
        }

        func get<Value: Decodable>(_ path: String, query: [(String, String)]) throws -> Value {
            try JSONDecoder().decode(Value.self, from: Data(answer(path).utf8))
        }

        /// Returns a controller, and directs the test's commands to this Swarm.
        func controller() -> NodeDrainController {
            RecordedCommands.current.respond { self.run($0) }
            return NodeDrainController(docker: self)
        }
    }

    @Test func `a node is drained with its note, and active again at the end`() async throws {
        let swarm = Swarm()
        let begun = await swarm.controller().perform(.init(node: "b", .begin("boot+upgrade+own")))
        #expect(begun?.note == HostReboot.Note(boot: "boot", upgrades: true, isAgentDriven: true))
        #expect(begun?.drain.isDrained == true)
        let ended = await swarm.controller().perform(.init(node: "b", .finish(resuming: true)))
        #expect(ended?.note == nil)
        #expect(ended?.drain.isDrained == false)
    }

    @Test func `two hosts are never drained at the same time`() async {
        let swarm = Swarm(labels: ["c": "boot+upgrade+own"])
        #expect(await swarm.controller().perform(.init(node: "b", .begin("boot+upgrade+own"))) == nil)
        #expect(await swarm.controller().perform(.init(node: "b", .look)) != nil)
    }

    @Test func `agents neither resume a host that a person drained nor touch a reboot that a command has begun`() async
    {
        let drained = Swarm()
        drained.drained.withLock { $0 = ["b"] }
        #expect(await drained.controller().perform(.init(node: "b", .finish(resuming: true))) == nil)
        #expect(await drained.controller().perform(.init(node: "b", .begin("boot+upgrade+own"))) == nil)
        let rebooting = Swarm(labels: ["b": "boot"])
        for step in [SelfUpgrade.NodeRequest.Step.begin("boot+own"), .begin("boot"), .finish(resuming: true)] {
            #expect(await rebooting.controller().perform(.init(node: "b", step)) == nil)
        }
        #expect(drained.drained.withLock { $0 } == ["b"])
        #expect(rebooting.labels.withLock { $0 } == ["b": "boot"])
    }

    @Test func `only the leader's host answers`() async {
        #expect(await Swarm(leader: "b").controller().perform(.init(node: "b", .look)) == nil)
    }
}
