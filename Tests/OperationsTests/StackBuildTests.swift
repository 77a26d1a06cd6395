import Estate
import Hosts
import Planning
import Platform
import Systems
import TestSupport
import Testing
import Trust
import Workspace

@testable import Operations

@Suite(.patientTimeouts) struct `Building a stack's images` {
    private let bench: Workbench

    init() async throws {
        let files = [
            "app/compose.yaml": "services: { web: { build: ./src } }", "app/src/Dockerfile": "FROM scratch",
            "app/src/page": "one", "app/src/.dockerignore": "*.log",
        ]
        bench = try await Workbench("stacks: { app: { compose: app/compose.yaml } }\n", files: files)
    }

    private var workspace: Workspace { bench.context(FakeEstate()).workspace }

    private func image() async throws -> String? { try await workspace.intent().stacks.first?.services.first?.image }

    private func shell(_ script: String) async throws {
        try await Shell.check(Command("sh", ["-ec", "cd \(bench.directory["app/src"]); \(script)"]))
    }

    @Test(arguments: [
        ("touch -d 2001-01-01 page", false), ("chmod g+w page", false), ("echo a > a.log", false),
        ("mkdir .git; echo a > .git/HEAD", false), ("cp KEY spare", false), ("printf two > page", true),
        ("chmod +x page", true), ("mv page Page", true), ("mkdir cache", true), ("ln -s /etc/passwd link", true),
        ("echo >> Dockerfile", true), (#"sed -i 's|./src|{ context: src, args: [A=1] }|' ../compose.yaml"#, true),
    ])
    func `the tag changes with the build's input, and with nothing else`(edit: String, changes: Bool) async throws {
        let before = try await image()
        try await shell(edit.replacing("KEY", with: workspace.key.path))
        #expect(try await (image() != before) == changes)
    }

    @Test(arguments: [
        "cd ..; mv src ../moved; ln -s ../moved src", "rm Dockerfile; ln -s /etc/passwd Dockerfile",
        "ln -sf /etc/passwd .dockerignore", "ln -s /etc/passwd Dockerfile.dockerignore",
        "ln -sf /etc/passwd .dockerignore; sed -i 's|./src|{ context: src, dockerfile_inline: A }|' ../compose.yaml",
    ])
    func `a link cannot lead a build out of the stack's directory`(edit: String) async throws {
        try await shell(edit)
        let error = await #expect(throws: InvalidEstate.self) { try await image() }
        #expect(error?.faults.first?.problem.contains("outside the stack's directory") == true)
    }

    @Test func `a recovered service keeps its last image until its source code is back`() async throws {
        let built = try #require(try await image())
        let last = "\(built)@sha256:\(String(repeating: "a", count: 64))"
        try bench.directory.write([Workspace.lastImages: #"{"app_web": "\#(last)"}"#])
        #expect(try await image() == built)
        try await shell("rm -r ../src")
        let stack = try #require(try await workspace.intent().stacks.first)
        #expect(stack.services.map(\.image) == [last])
        #expect(stack.builds == nil && stack.lacksSourceCode == true)
    }

    @Test func `a recovered stack that was closed to strangers stays closed`() async throws {
        #expect(try await workspace.intent().estate.stacks.map(\.isPublished) == [nil])
        try bench.directory.write([Workspace.lastUnpublished: "app\n"])
        #expect(try await workspace.intent().estate.stacks.map(\.isPublished) == [false])
    }

    @Test func `an inline Dockerfile does not build from the remains of a recovery`() async throws {
        let compose = "services: { web: { build: { dockerfile_inline: FROM scratch } } }"
        try bench.directory.write(["app/compose.yaml": compose])
        let last = "\(try #require(try await image()))@sha256:\(String(repeating: "a", count: 64))"
        try bench.directory.write([Workspace.lastImages: #"{"app_web": "\#(last)"}"#])
        try await shell("rm -r ../src")
        #expect(try await image() == last)
    }

    @Test func `builds come first, unless the registry does not respond yet`() async throws {
        let design = try await workspace.intent()
        let steps = try [BuildStep.Timing.first, .beforeDeployment].map { try #require(BuildStep(design, $0)) }
        func counts(missing: [String]?) -> [Int] {
            steps.map { $0.decide($0.expecting([], in: missing)).actions.count }
        }
        #expect(counts(missing: design.stacks[0].services.map(\.image)) == [1, 0])
        #expect(counts(missing: nil) == [0, 1])
        #expect(counts(missing: []) == [0, 0])
        guard case .step(_, let first) = AllSystems.blueprint(design).stages[0] else {
            throw Failure(.failed, "no step")
        }
        #expect(first is BuildStep && first.isPrerequisite)
    }

    @Test func `files that change after the plan are not built under its tag`() async throws {
        let design = try await workspace.intent()
        try await shell("printf two > page")
        let estate = FakeEstate()
        let programs = FakePrograms()
        let builder = StackBuilder(context: bench.context(estate, programs: programs), design: design)
        let build = try #require(design.stacks[0].builds?.first)
        let failure = await #expect(throws: Failure.self) {
            try await builder.build(build, within: StepContext(hosts: estate))
        }
        #expect(failure?.what.contains("have changed since the plan") == true)
        #expect(!programs.input.hasSuffix(ImageScript.mark))
    }
}
