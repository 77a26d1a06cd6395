import Estate
import Planning
import Systems
import Testing
import Workspace

@testable import Operations

@Suite struct `Renaming a stack or a volume` {
    /// Plans stacks that each have these volumes, where `notes_data` exists.
    private func warnings(stacks: [String], volumes: [String], name: String? = nil, isRunning: Bool = true) async throws
        -> [String]
    {
        let compose = """
            services:
              app: { image: "notes:1", volumes: \(volumes.map { "\($0):/\($0)" }) }
            volumes:
            \(volumes.map { "  \($0): { \(name.map { "name: \($0)" } ?? "") }\n" }.joined())
            """
        let listed = stacks.map { "  \($0): { compose: app.yaml }\n" }.joined()
        let bench = try await Workbench("stacks:\n" + listed, files: ["app.yaml": compose])
        let estate = FakeEstate { state in
            state.volumes = ["notes_data"]
            if isRunning { state.services["notes_app"] = .init(volume: "notes_data", labels: [Labels.estate: "tern"]) }
        }
        return await StackDataCheck.run(on: Set(stacks), in: try await bench.workspace.intent(), estate).warnings
    }

    @Test(arguments: [("memo", "data"), ("notes", "files"), ("memo", "files")])
    func `the plan says that the volume would start empty, and how to keep its files`(stack: String, volume: String)
        async throws
    {
        let warning = try #require(try await warnings(stacks: [stack], volumes: [volume]).first)
        #expect(warning.hasPrefix("The volume \(stack)_\(volume) is new and would start empty"))
        #expect(warning.contains("run `trivet apply`, run `trivet volume replace \(stack)_\(volume) notes_data`"))
    }

    @Test func `once the old stack is gone, one command is left to do`() async throws {
        let warning = try #require(try await warnings(stacks: ["memo"], volumes: ["data"], isRunning: false).first)
        #expect(warning.hasSuffix("run `trivet volume replace memo_data notes_data` before you apply this plan."))
    }

    @Test func `a second stack, a second volume and a kept volume name get no warning`() async throws {
        #expect(try await warnings(stacks: ["notes", "memo"], volumes: ["data"]).isEmpty)
        #expect(try await warnings(stacks: ["notes"], volumes: ["data", "cache"]).isEmpty)
        #expect(try await warnings(stacks: ["memo"], volumes: ["data"], name: "notes_data").isEmpty)
    }
}
