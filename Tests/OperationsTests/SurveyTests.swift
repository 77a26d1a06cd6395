import Estate
import Planning
import Systems
import Testing

@testable import Operations

struct SurveyTests {
    @Test func `an unreachable host is reported once, without follow-up errors`() async throws {
        let gone = Failure(.unreachable, "it does not answer", host: "kestrel", next: "see that it is on")
        let intent = Design(
            estate: Estate(name: "tern", hosts: []),
            stacks: [],
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        let survey = try await Survey.make(intent, hosts: FakeHosts([], failures: [gone]))
        #expect(survey.plan == Plan(estate: "tern", steps: [], unseen: [gone]))
    }

    @Test func `a busy manager is not called absent`() async throws {
        let estate = FakeEstate(["a"]) { $0.troubles = [("/nodes", .answerIsLost)] }
        let design = Design(
            estate: Estate(name: "tern", hosts: []),
            stacks: [],
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret(""))
        )
        guard case .unknown(let failure) = try await DeployedStacks.read(Blueprint(stages: []), design: design, estate)
        else {
            Issue.record("the stacks were read without a manager")
            return
        }
        #expect(failure.words == "a: Docker responded only on the second attempt")
        #expect(failure.next?.hasPrefix("check the hosts' load") == true)
    }
}
