import Testing

@testable import Router

struct IdleClusterTests {
    @Test(arguments: [("7", "0", true), ("6", "0", false), ("7", "1", false)])
    func `a cluster is idle unless a member is behind or runs a schema change`(
        position: String,
        running: String,
        isIdle: Bool
    ) {
        let reports = [
            MemberReport(values: ["wsrep_last_committed": "7", "wsrep_open_connections": "0"]),
            MemberReport(values: ["wsrep_last_committed": position, "wsrep_open_connections": running]),
        ]
        #expect(MemberReport.areIdle(reports) == isIdle)
    }
}
