import Estate
import Planning
import Systems
import Testing
import Trust
import Workspace

@Suite struct TwinStacksTests {
    private func refusals(second: String, image: String, new: Set<String> = ["staging"], isAlone: Bool = false)
        async throws -> [Failure]
    {
        let estate = """
            database:
              databases: { forum: { password: !secret forum } }
              users: { helper: { password: !secret helper, writes: [forum] } }
            stacks:
              forum: { compose: forum.yaml, env: { PASSWORD: !secret forum } }
              staging: { compose: staging.yaml, env: { PASSWORD: !secret \(second) } }

            """
        let compose = { (image: String) in
            #"services: { web: { image: "\#(image)", environment: { P: "${PASSWORD}" } } }"#
        }
        let bench = try await Workbench(
            estate,
            files: ["forum.yaml": compose("redmine:5"), "staging.yaml": compose(image)]
        )
        for name in ["forum", "helper"] { try await bench.workspace.store.set(name, Secret("a-password-of-\(name)")) }
        var design = try await bench.workspace.intent()
        if isAlone { design.otherStacks = [design.stacks.removeFirst()] }
        return TwinStacks.refusals(ofNew: new, in: design)
    }

    @Test func `a new stack with another's program and password is refused, and pointed to a copy`() async throws {
        let found = try await refusals(second: "forum", image: "redmine:6")
        #expect(
            found.map(\.what) == [
                "the new stack staging runs the same program as forum, and would write to its live database forum"
            ]
        )
        #expect(found.first?.next?.contains("trivet copy forum") == true)
        #expect(try await refusals(second: "forum", image: "redmine:6", isAlone: true).count == 1)
    }

    @Test func `a database may be shared by another program, by a user of its own, and by stacks that already run`()
        async throws
    {
        #expect(try await refusals(second: "forum", image: "reports:1").isEmpty)
        #expect(try await refusals(second: "helper", image: "redmine:6").isEmpty)
        #expect(try await refusals(second: "forum", image: "redmine:6", new: []).isEmpty)
        #expect(try await refusals(second: "forum", image: "redmine:6", new: ["forum", "staging"]).isEmpty)
    }
}
