import AgentAPI
import EngineTypes
@testable import Estate
import Foundation
import Planning
import Synchronization
import TestSupport
import Testing

@testable import Operations
@testable import Systems

@Suite struct `Following a deployment` {
    /// An agent whose releases take one verdict for each poll.
    private final class Agent: Sendable {
        let verdicts: Mutex<[String: [ReleaseTrial.Verdict]]>
        let histories = Mutex<[String: ReleaseHistory]>([:])

        init(_ verdicts: [String: [ReleaseTrial.Verdict]]) { self.verdicts = Mutex(verdicts) }

        func answer(_ request: AgentRequest) throws -> String {
            let body = Array((request.body ?? "").utf8)
            switch request.path.prefix(while: { $0 != "?" }) {
            case ReleasesAPI.announce.path:
                let announcement: ReleaseAnnouncement = try AgentBody.decode(body)
                var release = Release(of: announcement.stack, by: announcement.origin, at: Date())
                (release.phase, release.deployment) = (.deploying, announcement.deployment)
                var history = ReleaseHistory(stack: announcement.stack)
                history.begin(release, over: SwarmSample(services: [SwarmSample.service("a_web")]).list("/services"))
                histories.withLock { $0[announcement.stack] = history }
                return StatusCoding.encoder().text(ReleaseTerms(number: 2))
            case ReleasesAPI.report.path:
                let report: DeploymentReport = try AgentBody.decode(body)
                record(
                    report.failure.map { .failed(Release.Fault($0)) } ?? .deployed(isComplete: true),
                    of: report.stack
                )
                return ""
            case ReleasesAPI.progress.path:
                for stack in verdicts.withLock({ $0.filter { !$0.value.isEmpty }.keys }) {
                    if let verdict = verdicts.withLock({ $0[stack]?.removeFirst() }) { record(verdict, of: stack) }
                }
                let all = histories.withLock { $0.values }
                return StatusCoding.encoder().text(
                    all.compactMap { one in one.latest.map { ReleaseProgress($0, in: one) } }
                )
            default: return SwarmSample(services: []).answer(request.path)
            }
        }

        private func record(_ verdict: ReleaseTrial.Verdict, of stack: String) {
            histories.withLock { all in
                if let release = all[stack]?.latest { all[stack]?.record(verdict, on: release, services: []) }
            }
        }
    }

    private static let passed = ReleaseTrial.Verdict.passed(errors: 0, remarks: [])

    private func deploy(_ verdicts: [String: [ReleaseTrial.Verdict]], refusing: Set<String> = [], stops: Bool = false)
        async -> (failures: [Failure], applied: [String])
    {
        let agent = Agent(verdicts)
        let hosts = FakeHosts(["a"], refusing: refusing) { _ in
            #"{"NodeID":"1","LocalNodeState":"active","ControlAvailable":true}"#
        } agent: {
            (try? agent.answer($0)) ?? "?"
        }
        let stacks: [Stack] = verdicts.keys.sorted().map { Stack(name: $0, text: "", services: []) }
        let steps: [Plan.Step] = stacks.map {
            Plan.Step(
                host: nil,
                system: StacksSystem.name,
                resource: $0.id,
                change: Change(.change, "update"),
                stage: 0
            )
        }
        let blueprint = Blueprint(stages: [.estate(stacks.map { Item(StacksSystem.name, .stack($0)) })])
        let survey = Survey(blueprint: blueprint, plan: Plan(estate: "tern", steps: steps))
        let time = ExecutionTests.stopwatch()
        let follower = await DeploymentFollower.begin(survey.plan, of: hosts, time: time)
        var execution = Execution(survey: survey, hosts: hosts, time: time) { _ in }
        let failures = await execution.run()
        execution.isStopping = { stops }
        let outcome = await follower.follow(execution, after: failures, timeout: .seconds(5)) { _ in }
        return (outcome.failures, hosts.applied)
    }

    @Test func `one stack's broken page fails the command, and leaves the other stack's release alone`() async {
        let broken = ReleaseTrial.Verdict.failed(Release.Fault("a.example/ responded with 500"))
        let failures = await deploy(["blog": [broken, Self.passed], "site": [Self.passed]]).failures
        let what = "release 2 of blog was rolled back: a.example/ responded with 500; release 1 is running again"
        #expect(failures.map(\.what) == [what])
    }

    @Test func `a failed deployment is reported once, with what has become of its release`() async {
        let failures = await deploy(["blog": [Self.passed], "site": [Self.passed]], refusing: ["a blog"]).failures
        #expect(failures.count == 1)
        #expect(failures.first?.what.hasSuffix("; release 1 is running again") == true)
    }

    @Test func `a stack is deployed again after a false start of Docker`() async {
        let outcome = await deploy(["site": [.startAgain(tasks: []), Self.passed]])
        #expect(outcome.failures == [])
        #expect(outcome.applied == ["a site", "a site"])
    }

    @Test func `each stack that is late is named, and its release is said to go on`() async {
        let failures = await deploy(["blog": [], "site": []]).failures
        #expect(failures.map(\.kind) == [.timeout, .timeout])
        #expect(failures.allSatisfy { $0.what.contains("the agents go on checking") })
    }

    @Test func `after Ctrl-C one stack is named, and no other is waited for`() async {
        #expect(await deploy(["blog": [], "site": []], stops: true).failures.map(\.kind) == [.interrupted])
    }
}
