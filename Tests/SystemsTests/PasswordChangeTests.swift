@testable import Estate
import FoundationEssentials
import Planning
import RouterProtocol
import TestSupport
import Testing

@testable import Systems

/// The estate wants the password `new` for the user `site`, and the stack `site` uses it.
@Suite struct PasswordChangeTests {
    private static let stack = Stack(
        name: "site",
        text: SealedText(secret: "site-db", Secret("new")),
        services: [.init(name: "web", image: "web", replicas: 1, configuration: "wanted")]
    )
    private static let deployment = step(StacksSystem.name, Stack.kind, "site")
    private static let grant = step(DatabaseSystem.name, "step", "grant site@%")
    private static let settings = step(RouterSystem.name, File.kind, RouterSystem.path, on: "a")

    private static func step(_ system: SystemName, _ kind: String, _ name: String, on host: String? = nil) -> Plan.Step
    {
        Plan.Step(
            host: host,
            system: system,
            resource: ResourceID(kind: kind, name: name),
            change: Change(.change, "change"),
            stage: 0
        )
    }

    /// - Parameter routers: the passwords that each host's router accepts.
    private func design(_ routers: [String: [String]] = ["a": ["old"]]) throws -> Design {
        let text = """
            estate: test
            hosts:
              a: { ssh: root@203.0.113.11, address: 10.0.0.1 }
            network: { private: 10.0.0.0/24 }
            database: { databases: { site: { password: !secret site-db } } }

            """
        var design = Fixtures.design(try #require(EstateReader.read(text, file: "trivet.yaml").value))
        design.stacks = [Self.stack]
        design.passwords = ["site-db": Secret("new")]
        design.observed.routerPasswords = routers.mapValues { ["site": $0.map { Secret($0) }] }
        return design
    }

    private func file(_ routers: [String: [String]]) throws -> SealedText {
        let design = try design(routers)
        return RouterSystem.settings(for: design.estate.hosts[0], in: design, try #require(design.estate.database))
    }

    private func accepted(_ routers: [String: [String]]) throws -> [String] {
        try JSONDecoder().decode(RouterSettings.self, from: Data(file(routers).reveal().utf8)).users[0].passwords
    }

    @Test func `a router keeps every password that it accepts until they are retired`() throws {
        #expect(try accepted(["a": ["old"]]) == ["new", "old"])
        #expect(try accepted(["a": ["new", "old"]]) == ["new", "old"])
        #expect(try accepted(["a": ["\"?1?\\", "old"]]) == ["new", "\"?1?\\", "old"])
        #expect(try accepted(["a": ["old", "new"]]) == ["new", "old"])
    }

    @Test func `an old password is as secret as the new one`() throws {
        #expect(try !file(["a": ["hunter2"]]).shown.contains("hunter2"))
    }

    @Test func `a new host takes the old password from the others`() throws {
        #expect(try accepted(["b": ["new", "old"]]) == ["new", "old"])
    }

    @Test func `a host that was away does not bring a retired password back to the others`() throws {
        #expect(try accepted(["a": ["new"], "b": ["old"]]) == ["new"])
    }

    @Test func `after the retirement nothing is left to plan`() throws {
        #expect(try file(["a": ["new"]]) == file([:]))
        #expect(RouterSystem.clusterStep(in: try design(["a": ["new"]])) == nil)
    }

    @Test func `the retirement is planned only together with the database and the stacks`() throws {
        let step = try #require(RouterSystem.clusterStep(in: try design()) as? PasswordRetirement)
        let state = PasswordRetirement.State(
            routers: ["a"],
            unchangedAccounts: ["site"],
            tasks: OutdatedTasks(stacks: ["site"])
        )
        func isPlanned(with steps: Plan.Step...) -> Bool {
            !step.decide(step.expecting(steps, in: state)).actions.isEmpty
        }
        #expect(isPlanned(with: Self.grant, Self.deployment))
        #expect(!isPlanned(with: Self.grant))
        #expect(!isPlanned(with: Self.deployment))
    }

    @Test func `after an interrupted apply the retirement is planned, and waits for the update`() throws {
        let step = try #require(RouterSystem.clusterStep(in: try design()) as? PasswordRetirement)
        let tasks = outdated(configuration: "wanted", update: "updating")
        let state = PasswordRetirement.State(routers: ["a"], unchangedAccounts: [], tasks: tasks)
        #expect(step.decide(step.expecting([], in: state)).actions.count == 1)
        #expect(step.decide(state).actions.isEmpty)
        #expect(step.decide(state).waiting == "the update of site_web")
    }

    @Test func `a stack whose update was rolled back or paused still needs the old password`() {
        #expect(outdated(configuration: "earlier", update: "rollback_completed").stacks == ["site"])
        #expect(outdated(configuration: "wanted", update: "paused").stacks == ["site"])
        #expect(outdated(configuration: "wanted", update: "completed") == OutdatedTasks())
    }

    @Test func `a task that is still stopping needs the old password`() {
        let stopping = SwarmSample.task("1", "running", desired: "shutdown")
        #expect(outdated(configuration: "wanted", update: "completed", tasks: [stopping]).ending.count == 1)
    }

    @Test func `a scheduled job that is running needs the old password`() throws {
        let text = #"{"name":"mail","stack":"site","service":"web","schedule":{"text":"hourly","period":3600}}"#
        let job = try JSONDecoder().decode(Job.self, from: Data(text.utf8))
        let swarm = SwarmSample(services: [SwarmSample.service("trivet-job-mail", labels: [Labels.job: "mail"])])
        #expect(OutdatedTasks(in: swarm.listing, stacks: [], jobs: [job]).ending == ["the job mail to end"])
    }

    @Test func `neither a stack nor the database gets a password before the routers`() throws {
        let change = PasswordChange(try design())
        func isRefused(_ steps: Plan.Step...) -> Bool {
            !change.obstacles(to: Plan(estate: "test", steps: steps)).isEmpty
        }
        #expect(isRefused(Self.deployment))
        #expect(isRefused(Self.grant))
        #expect(!isRefused(Self.settings, Self.grant, Self.deployment))
        #expect(!isRefused(Self.step(StacksSystem.name, Stack.kind, "another")))
    }

    @Test func `a plan that leaves the old password valid says so`() throws {
        let warnings = PasswordChange(try design()).warnings(about: Plan(estate: "test", steps: [Self.settings]))
        #expect(warnings.first?.hasPrefix("The old password of the database user site stays valid.") == true)
    }

    private func outdated(configuration: String, update: String, tasks: [String] = []) -> OutdatedTasks {
        let service = SwarmSample.service("site_web", update: update, labels: [Labels.configuration: configuration])
        return OutdatedTasks(in: SwarmSample(services: [service], tasks: tasks).listing, stacks: [Self.stack], jobs: [])
    }
}
