import EngineTypes
@testable import Estate
import Planning
import Testing

@testable import Systems

/// A host without a Swarm, which tells whether a stack's images declare a `VOLUME`.
private struct LookupHost: HostAccess {
    var hasVolume: Bool
    var volumes = ""
    let reachable = ["box"]
    let failures: [Failure] = []
    let roster = Docker.Roster()

    func facts(of host: String) -> Facts? { nil }
    func run(_ command: Command, on host: String) async throws -> CommandResult {
        CommandResult(status: 0, output: volumes)
    }
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String { "" }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] {
        [Observation(json: #"{"services":[],"published":{},"needsImageVolumes":\#(hasVolume)}"#)]
    }
    func apply(_: Resource, _: Change, system: SystemName, on host: String, report: @escaping Reporter) async throws {}
}

@Suite struct `A stack's routes` {
    private static let route = "blog.example"

    private func step(
        _ setting: String = "",
        image: String = "wordpress",
        hasVolume: Bool = true,
        hasRoute: Bool = true
    ) throws
        -> RouteRulesStep
    {
        let text = """
            estate: tern
            hosts: { box: box }
            edge: acme
            stacks: { blog: { compose: blog.yaml, \(setting) routes: { \(hasRoute ? "\(Self.route): web:80" : "") } } }
            """
        var design = Fixtures.design(try #require(EstateReader.read(text, file: "trivet.yaml").value))
        var service = Stack.Service(name: "web", image: image, replicas: 1, configuration: "")
        service.keepsFiles = hasVolume
        let volumes = hasVolume ? [DeployableVolume(name: "blog_data")] : []
        design.stacks = [Stack(name: "blog", text: "", services: [service], volumes: volumes)]
        return RouteRulesStep(design)
    }

    /// Returns the rules after a successful apply.
    ///
    /// - Parameter hasData: nil if the stack is deployed already.
    private func applying(_ step: RouteRulesStep, over stored: StoredRules = StoredRules(), hasData: Bool?)
        -> StoredRules
    {
        var state = RouteRulesStep.State(stored: .success(.init(content: stored)), reachable: [], agents: [:])
        if step.publication.mayClose("blog"), hasData == false { state.newStacks = ["blog"] }
        return step.goal(over: stored, state).afterDeployment(over: stored)
    }

    private func isClosed(_ stored: StoredRules) -> Bool {
        let options = stored.rules.options(of: Self.route)
        return options.isUnpublished == true && options.login == []
    }

    @Test func `of a new third-party application stay closed until the file publishes them`() throws {
        let first = applying(try step(), hasData: false)
        #expect(isClosed(first))
        #expect(isClosed(applying(try step(), over: first, hasData: nil)))
        let published = applying(try step("published: true,"), over: first, hasData: nil)
        #expect(!isClosed(published))
        #expect(!isClosed(applying(try step(), over: published, hasData: nil)))
    }

    @Test func `stay closed if the stack is removed and added again with its volumes`() throws {
        let removal = RouteRulesStep(goal: RulesGoal(rules: EdgeRules(), services: [:]), hostNames: [])
        let removed = applying(removal, over: applying(try step(), hasData: false), hasData: nil)
        #expect(removed.rules.routes.isEmpty)
        #expect(isClosed(applying(try step(), over: removed, hasData: true)))
    }

    @Test func `are closed if they are added after the first deployment`() throws {
        #expect(isClosed(applying(try step(), over: applying(try step(hasRoute: false), hasData: false), hasData: nil)))
    }

    @Test func `are open if the stack runs already, has data, or is the operator's own`() throws {
        #expect(!isClosed(applying(try step(), hasData: nil)))
        #expect(!isClosed(applying(try step(), hasData: true)))
        #expect(!isClosed(applying(try step(image: "registry.internal:5000/blog"), hasData: false)))
        #expect(!isClosed(applying(try step("from: root@old.example,"), hasData: false)))
    }

    @Test func `are closed whenever the file says so, and the deployment waits for that`() throws {
        let step = try step("published: false,", hasVolume: false)
        #expect(isClosed(applying(step, hasData: nil)))
        #expect(step.isNeeded(by: StackSpec(name: "blog", compose: "")))
    }

    @Test func `are closed for an image's volume that is new, and open if the stack stores nothing`() async throws {
        let publication = try step(hasVolume: false).publication
        let volume = try #require(ImageVolume(service: "blog_web", path: "/data"))
        let new = try await publication.newStacks(asking: nil, of: LookupHost(hasVolume: true))
        let stateless = try await publication.newStacks(asking: nil, of: LookupHost(hasVolume: false))
        let filled = try await publication.newStacks(asking: nil, of: LookupHost(hasVolume: true, volumes: volume.name))
        #expect(new == ["blog"] && stateless.isEmpty && filled.isEmpty)
    }
}
