import Testing

@testable import Systems

@Suite struct CephUsageTests {
    @Test func `an OSD that still has data is not safe to destroy, although Ceph responds with status 0`() throws {
        let responses = [
            #"{"nodes":[{"id":0,"kb_used":8,"pgs":33},{"id":1,"kb_used":4,"pgs":0}],"stray":[]}"#,
            #"{"safe_to_destroy":[],"active":[0],"missing_stats":[],"stored_pgs":[]}"#,
            #"{"safe_to_destroy":[1],"active":[],"missing_stats":[],"stored_pgs":[]}"#,
        ]
        let usage = try #require(CephUsage(responses.map { CephResponse(output: $0) }, of: [0, 1]))
        #expect(usage.spare == [1])
    }
}
