import Estate
import Planning
import Systems
import Testing

@testable import Converge

struct SurveyTests {
    @Test func `hosts that cannot be reached are told of once, and nothing that only follows from it`() async throws {
        let gone = Failure(.unreachable, "it does not answer", host: "kestrel", next: "see that it is on")
        let intent = Design(
            estate: Estate(name: "tern", hosts: []),
            stacks: [],
            certificates: Certificates(identity: "1", authority: "A", hosts: [:], uploads: "", watch: Secret("")),
            logins: nil
        )
        let survey = try await Survey.make(intent, hosts: FakeHosts([], failures: [gone]))
        #expect(survey.plan == Plan(estate: "tern", steps: [], unseen: [gone]))
    }
}
