import Testing

@testable import Agent

struct StalledConnectionsTests {
    @Test func `only the engines' connections that keep retransmitting are closed`() {
        let listing = """
            State Recv-Q Send-Q Local Address:Port Peer Address:Port Process
            ESTAB 0 9 10.0.0.1:40000 10.0.0.2:3300  timer:(on,12sec,6)
            ESTAB 0 9 [::ffff:10.0.0.1]:2377 [::ffff:10.0.0.2]:40001 timer:(persist,3.2sec,4)
            ESTAB 0 9 10.0.0.1:6800 10.0.0.2:40002 timer:(on,200ms,0)
            ESTAB 0 9 10.0.0.1:22 10.0.0.2:40003 timer:(on,12sec,6)
            ESTAB 0 0 10.0.0.1:6801 10.0.0.2:40004
            """
        let filters: [String] = StalledConnections.filters(in: listing).map { $0.joined(separator: " ") }
        #expect(filters == ["and sport = :40000 and dport = :3300", "and sport = :2377 and dport = :40001"])
    }
}
