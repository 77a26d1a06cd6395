import Testing

@testable import Agent

struct FallbackVolumeDriverTests {
    @Test(arguments: [true, false])
    func `it reports readiness once before it exits, even if the agent responds first`(isDriverUp: Bool) async {
        var agentResponses = [false, true]
        var reports = 0
        await FallbackVolumeDriver.waitForAgent(
            isDriverUp: { isDriverUp },
            isAgentUp: { agentResponses.removeFirst() },
            reportReady: { reports += 1 }
        )
        #expect(agentResponses.isEmpty)
        #expect(reports == 1)
    }
}
