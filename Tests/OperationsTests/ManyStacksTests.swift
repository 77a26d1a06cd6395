import Engines
@testable import Estate
import Planning
import Systems
import TestSupport
import Testing

@testable import Hosts
@testable import Operations

@Suite(.patientTimeouts) struct `An estate with many stacks` {
    private static let names: [String] = (10..<40).map { "app\($0)" }

    private static func stack(_ name: String) -> Stack {
        let web = Stack.Service(
            name: "web",
            image: "own.invalid/web:1",
            replicas: 1,
            configuration: "",
            isFollowed: true
        )
        var stack = Stack(name: name, text: "", services: [web])
        stack.ownRegistry = "own.invalid"
        return stack
    }

    @Test func `a plan asks Docker once for its version, the services, the rejected images and each tag`() async throws
    {
        let swarm = SwarmSample(services: Self.names.map { SwarmSample.service("\($0)_web") })
        let server = StubServer { request in
            if request.target == "/version" { return .json(#"{"Version":"26","ApiVersion":"1.45"}"#) }
            if request.target.contains("/distribution/") { return .json(#"{"Descriptor":{"digest":"sha256:1"}}"#) }
            return .json(request.target.contains("status=true") ? swarm.answer("/services") : "[]")
        }
        defer { server.stop() }
        let docker = Docker.Client(socket: server.path, deadline: .seconds(3600))
        let queries = StackQueries(docker: docker, resolver: docker)
        for name in Self.names.prefix(3) {
            let observed = try await Self.stack(name).observe(using: queries)
            #expect(observed.services.map(\.name) == ["web"])
            #expect(observed.published == ["own.invalid/web:1": "sha256:1"])
        }
        for part in ["/version", "status=true", "/configs", "/distribution/"] {
            let count: Int = server.requests.count { $0.target.contains(part) }
            #expect(count == 1, "\(part)")
        }
    }

    @Test func `one request finds the removed stacks, and spares those of others`() async throws {
        let estate = FakeEstate { state in
            for name in Self.names {
                state.services["\(name)_web"] = FakeEstate.Service(labels: [Labels.estate: "tern"])
            }
            state.services["foreign_web"] = FakeEstate.Service()
        }
        let design = Design(
            estate: Estate(name: "tern", hosts: []),
            stacks: Self.names.dropFirst().map(Self.stack),
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        let read = try await DeployedStacks.read(Blueprint(stages: []), design: design, estate)
        var removed: [String] = []
        if case .known(let items, _) = read { removed = items.map(\.resource.id.name) }
        #expect(removed == ["stack app10"])
        let requests: [String] = estate.now.heard.filter { $0.contains("service") }
        #expect(requests == ["a GET /services?status=true"])
    }

    private static var plan: Plan {
        let steps: [Plan.Step] = names.map {
            Plan.Step(
                host: nil,
                system: StacksSystem.name,
                resource: stack($0).id,
                change: Change(.create, "deploy"),
                stage: 0
            )
        }
        return Plan(estate: "tern", steps: steps)
    }

    @Test func `jobs, removals and the creators of shared networks run alone`() {
        var stacks: [Stack] = Self.names.prefix(7).map(Self.stack)
        stacks[0].networks = ["private"]
        stacks[2].networks = ["shared"]
        for index in [3, 4] { stacks[index].externals = [ExternalPart(.network, "shared")] }
        stacks[5].services[0].isJob = true
        let removal = Resource.retired(Retired(Self.stack("old").id))
        let resources: [Resource] = stacks.map { Resource.stack($0) } + [removal]
        let expected: [[Int]] = [[0, 1], [2], [3, 4], [5], [6], [7]]
        #expect(StackBatches.of(resources) == expected)
    }

    @Test func `four stacks are deployed at once, and after Ctrl-C no fifth starts`() async {
        let items: [Item] = Self.names.map { Item(StacksSystem.name, .stack(Self.stack($0))) }
        let survey = Survey(blueprint: Blueprint(stages: [.estate(items)]), plan: Self.plan)
        let estate = FakeEstate()
        let (fourth, signal) = AsyncStream<Void>.makeStream()
        let gate = Task<Void, Never> { for await _ in fourth {} }
        let execution = Execution(survey: survey, hosts: estate, isStopping: { estate.said.count >= 4 }) { event in
            guard case .started(let step) = event else { return }
            estate.say(step.resource.name)
            if estate.said.count >= 4 { signal.finish() }
            await gate.value
        }
        #expect(await execution.run() == [Failure.stopped])
        #expect(estate.said.sorted() == ["app10", "app11", "app12", "app13"])
    }

    @Test(arguments: ["config", "service"])
    func `a conflict repeats a deployment only before a service has changed`(kind: String) {
        var result = CommandResult(status: 1)
        result.errors = "failed to update \(kind) site: update out of sequence"
        #expect(Stack.collidesOnAttachment(result) == (kind == "config"))
    }
}
