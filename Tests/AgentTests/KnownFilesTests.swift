import Estate
import Systems
import Testing

@testable import Agent

@Suite struct `The hosts that stay marked as lost because of their files` {
    private let known = KnownFiles()

    init() {
        known.put(FilesStatus(.working), of: "h1", at: "10.78.0.1")
        known.put(FilesStatus(.missing), of: "h2", at: "10.78.0.2")
        known.put(FilesStatus(.blocklisted), of: "h3", at: "10.78.0.3")
    }

    @Test func `are those whose CephFS mount does not work`() {
        #expect(known.hostsWithoutFiles(engine: .ceph) == ["h2", "h3"])
    }

    @Test func `are none in an estate without Ceph`() {
        #expect(known.hostsWithoutFiles(engine: .directory).isEmpty)
    }

    @Test func `are the same as with Ceph while the engine is unknown`() {
        #expect(known.hostsWithoutFiles(engine: nil) == ["h2", "h3"])
    }
}
