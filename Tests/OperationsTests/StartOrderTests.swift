import EngineTypes
@testable import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Hosts

@Suite struct `The start order of a stack` {
    private func order(_ needs: [String: [String]], running: [String] = []) -> String {
        var stack = Stack(name: "site", text: SealedText(""))
        for name in needs.keys.sorted() {
            var service = Stack.Service(name: name, image: "a", replicas: 1, configuration: "")
            service.needs = needs[name] ?? []
            stack.services.append(service)
        }
        let observed = running.map { Stack.Observed.Service(name: $0, image: "a", replicas: 1, configuration: "") }
        let rounds = stack.orderedRounds(awaiting: stack.absentDependencies(among: observed))
        let names: [String] = rounds.map { $0.map(\.name).joined() }
        return names.joined(separator: " ")
    }

    @Test func `puts services after the dependencies that do not run yet`() {
        #expect(order(["a": ["b"], "b": ["c"], "c": [], "d": ["inactive"]]) == "cd b a")
        #expect(order(["a": ["b"], "b": []], running: ["b"]) == "ab")
        #expect(order(["a": ["b"], "b": ["a"]]) == "ab")
    }

    /// Returns the second at which the wait ends, if the tasks stay in the given states.
    private func end(_ states: [String], healthy: Bool = true, logsUntil: Int? = nil) throws -> Int {
        var tasks: [Docker.Task] = []
        for (id, state) in states.enumerated() {
            let text = #"{"ID":"\#(id)","DesiredState":"running","Status":{"State":"\#(state)"}}"#
            tasks.append(try JSONDecoder().decode(Docker.Task.self, from: Data(text.utf8)))
        }
        var wait = DependencyWait(mustBeHealthy: healthy, earlier: ["0"])
        for second in 0..<2000 {
            let log: [String]? = logsUntil.map { ["line \(min($0, second))"] }
            if wait.isOver(tasks, log: log, after: .seconds(second)) { return second }
        }
        return -1
    }

    @Test func `waits for a dependency only while it can still start`() throws {
        #expect(try end(["running"]) == 0)
        #expect(try end(["complete"]) == 0)
        #expect(try end(["pending"]) == 30)
        #expect(try end(["failed", "failed", "starting"]) == -1)
        #expect(try end(["starting", "failed", "rejected"]) == 0)
        #expect(try end(["starting"], healthy: false) == 120)
    }

    @Test func `lets a new database finish its setup`() throws {
        #expect(try end(["running"], logsUntil: 7) == 12)
        #expect(try end(["running"], logsUntil: 99) == 30)
    }
}
