import Planning
import Testing

@Suite struct FakeEstateTests {
    @Test(arguments: ["rm", "cat", "systemctl", "docker"])
    func `an unknown command fails the test, even if the workflow ignores errors`(program: String) async {
        await withKnownIssue { _ = try? await FakeEstate().run(Command(program, ["unknown"]), on: "a") }
    }

    @Test func `an unknown request to an agent fails the test`() async {
        let request = AgentRequest("GET", "/v1/unknown")
        await withKnownIssue { _ = try? await FakeEstate().agent(request, on: "a", within: 1) }
    }
}
