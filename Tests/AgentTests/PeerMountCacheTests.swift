import Estate
import Systems
import Testing

@testable import Agent

@Suite struct `The hosts that stay marked as lost because of their files` {
    private let known = PeerMountCache()

    init() {
        known.put(CephMountStatus(.working), of: "h1", at: "10.78.0.1")
        known.put(CephMountStatus(.missing), of: "h2", at: "10.78.0.2")
        known.put(CephMountStatus(.blocklisted), of: "h3", at: "10.78.0.3")
    }

    @Test func `are those whose CephFS mount does not work`() {
        #expect(known.hostsWithoutMount(engine: .ceph) == ["h2", "h3"])
    }

    @Test func `are none in an estate without Ceph`() {
        #expect(known.hostsWithoutMount(engine: .directory).isEmpty)
    }

    @Test func `are the same as with Ceph while the engine is unknown`() {
        #expect(known.hostsWithoutMount(engine: nil) == ["h2", "h3"])
    }
}
