import Estate
import Testing

@testable import Planning
@testable import Systems

@Suite struct `The hosts' time zone` {
    /// Returns the zone that each host is given. The first `members` hosts belong to the estate already.
    private func changes(_ zones: [String?], members: Int = 0, adjust: (inout Design) -> Void = { _ in }) -> [String?] {
        let hosts = zones.indices.map { Host(name: "h\($0)", ssh: .local, address: "10.0.0.\($0 + 1)") }
        var design = Fixtures.design(Estate(name: "tern", hosts: hosts))
        for (index, host) in hosts.enumerated() {
            design.facts[host.name]?.timeZone = zones[index]
            if index < members { design.facts[host.name]?.identity = .init(estate: "tern", host: host.name, peers: []) }
        }
        adjust(&design)
        return hosts.map { SharedTimeZone(design).resources(for: $0).first?.id.name }
    }

    @Test func `is that of most hosts, or else of the first`() {
        #expect(changes(["Berlin", "UTC", "UTC"]) == ["UTC", nil, nil])
        #expect(changes(["Berlin", "UTC", nil]) == [nil, "Berlin", "Berlin"])
        #expect(changes([nil, nil]) == [nil, nil])
    }

    @Test func `is the estate's own if a host has it`() {
        #expect(changes(["Berlin", "UTC", "UTC"]) { $0.estate.timezone = "Berlin" } == [nil, "Berlin", "Berlin"])
    }

    @Test func `of running hosts does not change while one is unreachable`() {
        #expect(changes(["Berlin", "UTC", "UTC"], members: 3) { $0.facts["h2"] = nil } == [nil, nil, nil])
    }

    @Test func `does not change when new hosts join`() {
        #expect(changes(["Berlin", "UTC", "UTC"], members: 1) == [nil, "Berlin", "Berlin"])
    }
}
