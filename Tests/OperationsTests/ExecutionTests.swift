import EngineTypes
import Estate
import Planning
import Synchronization
import Systems
import Testing

@testable import Operations

/// Hosts that are values: each applies what it is told, or fails as a test says.
final class FakeHosts: HostAccess {
    let roster = Docker.Roster()
    let reachable: [String]
    let failures: [Failure]
    private let refusing: Set<String>
    private let log = Mutex<[String]>([])
    /// `HOST RESOURCE`, in the order in which they were applied.
    var applied: [String] { log.withLock { $0 } }
    private let answer: @Sendable (Command) -> String
    private let agent: @Sendable (AgentRequest) -> String

    /// - Parameters:
    ///   - refusing: as in `applied`.
    ///   - answer: what a command prints, and what Docker says about its Swarm. Without one, Docker is in no Swarm.
    ///   - agent: what the hosts' agents answer.
    init(
        _ reachable: [String],
        refusing: Set<String> = [],
        failures: [Failure] = [],
        answer: @escaping @Sendable (Command) -> String = { _ in #"{"LocalNodeState":"inactive"}"# },
        agent: @escaping @Sendable (AgentRequest) -> String = { _ in "" }
    ) {
        self.reachable = reachable
        self.refusing = refusing
        self.failures = failures
        self.agent = agent
        self.answer = answer
    }

    func facts(of host: String) -> Facts? { nil }
    func run(_ command: Command, on host: String) async throws -> CommandResult {
        CommandResult(status: 0, output: answer(command))
    }
    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        let isInfo = request.receiver == .docker && request.path == "/info"
        return isInfo ? #"{"Swarm":\#(answer(Command("docker", ["info"])))}"# : agent(request)
    }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] { [] }
    func apply(
        _ resource: Resource,
        _ change: Change,
        system: SystemName,
        on host: String,
        report: @escaping Reporter
    ) async throws {
        let name = "\(host) \(resource.id.name)"
        log.withLock { $0.append(name) }
        if refusing.contains(name) { throw Failure(.refused, "no") }
    }
}

/// A step that is done when each of its hosts has joined; the state is what tests count.
struct JoiningStep: ClusterStep {
    struct Join: ClusterAction, Equatable {
        var host: String?
        var changesCluster = false
        var id: String { "join \(host ?? "")" }
        var change: Change { Change(.create, "join") }
    }
    final class Cluster: Sendable {
        let joined = Mutex<[String]>([])
        let looks = Mutex(0)
    }

    var members: [String]
    var cluster = Cluster()
    /// What is done does not last.
    var forgets = false
    var waiting: String?
    /// It can do nothing because of it.
    var refusal: Failure?
    var isPrerequisite = false
    let subject = "the cluster"
    let hint = "look there"

    func observe(_ hosts: any HostAccess) async -> [String] {
        cluster.looks.withLock { $0 += 1 }
        return cluster.joined.withLock { $0 }
    }
    func decide(_ state: [String]) -> Decision<Join> {
        let missing = members.filter { !state.contains($0) }
        var decision = Decision(missing.map { Join(host: $0) }, waiting: waiting, failure: refusal)
        decision.refusals = [refusal].compactMap(\.self)
        return decision
    }
    func perform(_ action: Join, _ state: [String], _ work: StepContext) async throws {
        let host = action.host ?? ""
        guard work.hosts.reachable.contains(host) else { throw Failure(.unreachable, "it is away", host: host) }
        if !forgets { cluster.joined.withLock { $0.append(host) } }
    }
}

@Suite struct ExecutionTests {
    private static let system = SystemName("base")

    /// A day passes in no time.
    static func stopwatch() -> Stopwatch {
        let clock = Clock()
        return Stopwatch(now: { clock.now }, sleep: { clock.advance(by: $0) })
    }
    private final class Clock: Sendable {
        private let time = Mutex(Duration.zero)
        var now: Duration { time.withLock { $0 } }
        func advance(by length: Duration) { time.withLock { $0 += length } }
    }

    private static func file(_ name: String, needs: SystemName? = nil) -> Item {
        Item(system, .file(File(name, "")), needs: needs)
    }

    /// A plan in which all is to be done.
    private static func survey(_ stages: [Blueprint.Stage], oneAtATime: Bool = false) -> Survey {
        let steps = stages.enumerated().flatMap { index, stage -> [Plan.Step] in
            switch stage {
            case .hosts(let all):
                all.flatMap { host, items in
                    items.map { item in
                        Plan.Step(
                            host: host,
                            system: item.system,
                            resource: item.resource.id,
                            change: Change(.restart, "restart", oneAtATime: oneAtATime),
                            stage: index,
                            needs: item.needs
                        )
                    }
                }
            case .step(let system, _): [JoiningStep.Join(host: nil).step(of: system, stage: index)]
            case .estate: []
            }
        }
        return Survey(blueprint: Blueprint(stages: stages), plan: Plan(estate: "x", steps: steps))
    }

    private static func run(
        _ survey: Survey,
        on hosts: FakeHosts,
        stopping: @escaping @Sendable () -> Bool = { false }
    ) async -> [Failure] {
        await Execution(survey: survey, hosts: hosts, time: stopwatch(), isStopping: stopping) { _ in }.run()
    }

    private struct Cleanup: CleanupStep {
        let joining = JoiningStep(members: ["a"])
        let subject = "the cleanup"
        let hint = "look there"

        func observe(_ hosts: any HostAccess) async -> [String] { await joining.observe(hosts) }
        func decide(_ state: [String]) -> Decision<JoiningStep.Join> { joining.decide(state) }
        func perform(_ action: JoiningStep.Join, _ state: [String], _ work: StepContext) async throws {
            try await joining.perform(action, state, work)
        }
    }

    @Test func `a cleanup step is left until after the rest of the plan`() async {
        let step = Cleanup()
        let hosts = FakeHosts(["a"])
        let execution = Execution(survey: Self.survey([.step(system: RouterSystem.name, step)]), hosts: hosts) { _ in }
        #expect(await execution.run().isEmpty)
        #expect(await step.observe(hosts).isEmpty)
        #expect(await execution.cleanUp().isEmpty)
        #expect(await step.observe(hosts) == ["a"])
    }

    @Test func `nothing follows a prerequisite that is not met, even if it has nothing to change`() async {
        let step = JoiningStep(members: [], waiting: "a handshake", isPrerequisite: true)
        var survey = Self.survey([.step(system: MeshSystem.name, step), .hosts(["a": [Self.file("one")]])])
        survey.plan.steps.removeFirst()
        let hosts = FakeHosts(["a"])
        #expect(await Self.run(survey, on: hosts).map(\.kind) == [.timeout])
        #expect(hosts.applied == [])
    }

    @Test func `a host that fails does not stop the others, and gets nothing more itself`() async {
        let hosts = FakeHosts(["a", "b"], refusing: ["a one"])
        let items = [Self.file("one"), Self.file("two")]
        let failures = await Self.run(
            Self.survey([.hosts(["a": items, "b": items]), .hosts(["a": [Self.file("three")]])]),
            on: hosts
        )
        #expect(failures.map(\.host) == ["a"])
        #expect(Set(hosts.applied) == ["a one", "b one", "b two"])
    }

    @Test func `a restart that failed on one host is not repeated on the next`() async {
        let hosts = FakeHosts(["a", "b", "c"], refusing: ["a docker", "b docker", "c docker"])
        let items = ["a": [Self.file("docker")], "b": [Self.file("docker")], "c": [Self.file("docker")]]
        let failures = await Self.run(Self.survey([.hosts(items)], oneAtATime: true), on: hosts)
        #expect(hosts.applied.count == 1)
        #expect(failures.count == 3)
    }

    @Test func `after an interrupt nothing new begins`() async {
        let hosts = FakeHosts(["a"])
        let survey = Self.survey([
            .hosts(["a": [Self.file("one"), Self.file("two")]]), .hosts(["a": [Self.file("three")]]),
        ])
        let failures = await Self.run(survey, on: hosts, stopping: { !hosts.applied.isEmpty })
        #expect(hosts.applied == ["a one"])
        #expect(failures.allSatisfy { $0.kind == .interrupted })
        #expect(!failures.isEmpty)
    }

    @Test func `a cluster step that misses a host which has just failed names that host`() async {
        let hosts = FakeHosts(["a", "b"], refusing: ["b one"])
        let step = JoiningStep(members: ["a", "b"])
        let stages: [Blueprint.Stage] = [.hosts(["b": [Self.file("one")]]), .step(system: Self.system, step)]
        let failures = await Self.run(Self.survey(stages), on: hosts)
        #expect(failures.map(\.what) == ["no", "the cluster was not changed, because b failed"])
        #expect(step.cluster.joined.withLock { $0 } == ["a"])
    }

    @Test func `resources that depend on a failed cluster step are skipped`() async {
        let hosts = FakeHosts(["a"])
        let storage = SystemName("storage")
        let stages: [Blueprint.Stage] = [
            .step(system: storage, JoiningStep(members: ["away"])),
            .hosts(["a": [Self.file("mount", needs: storage), Self.file("other")]]),
        ]
        #expect(await Self.run(Self.survey(stages), on: hosts).count == 1)
        #expect(hosts.applied == ["a other"])
    }

    @Test func `a step is checked again until it has no actions left`() async {
        let step = JoiningStep(members: ["a", "b"])
        #expect(await Self.run(Self.survey([.step(system: Self.system, step)]), on: FakeHosts(["a", "b"])).isEmpty)
        #expect(step.cluster.looks.withLock { $0 } == 2)
    }

    @Test func `a change that never takes effect fails after three attempts`() async {
        let step = JoiningStep(members: ["a"], forgets: true)
        let failures = await Self.run(Self.survey([.step(system: Self.system, step)]), on: FakeHosts(["a"]))
        #expect(failures.map(\.what) == ["join: the change did not take effect after 3 attempts"])
    }

    @Test func `a step that times out names what it waited for`() async {
        let step = JoiningStep(members: [], waiting: "an election")
        let failures = await Self.run(Self.survey([.step(system: Self.system, step)]), on: FakeHosts(["a"]))
        #expect(
            failures == [
                Failure(.timeout, "the cluster is not ready: timed out waiting for an election", next: "look there")
            ]
        )
    }

    @Test func `a step's refusal is reported only once`() async {
        var step = JoiningStep(members: [])
        step.refusal = Failure(.refused, "a disk is not empty")
        let outlook = await step.outlook(FakeHosts(["a"]), system: Self.system, stage: 0)([])
        #expect(outlook.failures == [step.refusal])
        #expect(outlook.isBlocked)
    }
}
