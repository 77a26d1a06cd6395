import Platform
import Testing

@testable import Systems

@Suite struct `Waiting for Ceph` {
    private func cluster(
        groups: String = "active+degraded",
        rate: String = #""bytes_used":5"#,
        server: String = #""state":"up:active""#,
        isUp: Bool = true
    ) throws -> CephCluster {
        let answers = [
            #"{"fsid":"f","health":{"checks":{}},"quorum_names":["a"],"pgmap":{"pgs_by_state":[{"state_name":"\#(groups)","count":64}],\#(rate)}}"#,
            #"{"mons":[{"name":"a","public_addr":"10.0.0.1:3300/0"}]}"#,
            #"{"osds":[{"osd":0,"uuid":"u","up":\#(isUp ? 1 : 0),"in":1}],"pools":[{"pool_name":"p","pg_num":64,"application_metadata":{}}],"full_ratio":0.95,"backfillfull_ratio":0.9,"nearfull_ratio":0.85}"#,
            #"{"filesystems":[{"mdsmap":{"fs_name":"trivet","session_timeout":60,"session_autoclose":300,"standby_count_wanted":1,"info":{"gid_1":{"rank":0,\#(server)}}}}]}"#,
            "[]",
            "[]",
            #"{"nodes":[{"id":-2,"name":"a","type":"host","children":[0]},{"id":0,"name":"osd.0","type":"osd","crush_weight":1}]}"#,
        ].map { CephResponse(output: $0) }
        return try #require(CephCluster(answers))
    }

    @Test(arguments: ["objects", "bytes", "keys"])
    func `a reboot waits while Ceph copies, although no placement group has finished`(unit: String) throws {
        let copying = try cluster(rate: #""recovering_\#(unit)_per_sec":3"#)
        #expect(HostCephState(of: "a", in: copying).isProgressing)
    }

    @Test func `a recovery that copies nothing is not progress`() throws {
        #expect(try cluster().isProgressing == false)
    }

    @Test func `a recovery elsewhere does not excuse a disk that stays down`() throws {
        let copying = try cluster(rate: #""recovering_bytes_per_sec":3"#, isUp: false)
        #expect(!HostCephState(of: "a", in: copying).isProgressing)
    }

    @Test func `a metadata server that replays its journal is waited for`() throws {
        #expect(try cluster(server: #""state":"up:replay""#).isProgressing)
    }

    @Test func `a replay is not progress while the server is silent or its data is unavailable`() throws {
        #expect(try cluster(server: #""state":"up:replay","laggy_since":"2026-12-01""#).isProgressing == false)
        #expect(try cluster(groups: "peering", server: #""state":"up:replay""#).isProgressing == false)
    }
}
