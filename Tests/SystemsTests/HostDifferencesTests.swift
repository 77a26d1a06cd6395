import Foundation
import Planning
import Platform
import Systems
import Testing

struct HostDifferencesTests {
    private var design = Fixtures.design(Fixtures.estate(hosts: 3))

    @Test mutating func `equal hosts get no warning, even if one is off`() {
        design.facts["c"] = nil
        #expect(HostDifferences(design).warnings.isEmpty)
        #expect(HostDifferences(design).obstacles.isEmpty)
    }

    @Test mutating func `different Debian releases are a warning that names the hosts`() throws {
        design.facts["b"]?.release = "bookworm"
        let warning = try #require(HostDifferences(design).warnings.first)
        #expect(warning.contains("bookworm (b) and trixie (a, c)"))
        #expect(HostDifferences(design).obstacles.isEmpty)
    }

    @Test mutating func `different processors stop the plan`() {
        design.facts["c"]?.architecture = "arm64"
        let problems = HostDifferences(design).obstacles.map(\.what)
        #expect(problems == ["the hosts have different processors: amd64 (a, b) and arm64 (c)"])
    }

    @Test func `status names the hosts that run another version than the operator`() throws {
        var hosts = [
            HostStatus(name: "a", address: "10.0.0.1", answered: true),
            HostStatus(name: "b", address: "10.0.0.2", answered: true),
            HostStatus(name: "c", address: "10.0.0.3", answered: true),
            HostStatus.silent(name: "d", address: "10.0.0.4", problem: "it is off"),
        ]
        for (index, version) in ["0.1.0", "0.2.0", "0.1.0"].enumerated() { hosts[index].agent = version }
        let status = EstateStatus(estate: "tern", at: Date(), hosts: hosts, services: [], routes: [])
        let notes = status.versionNotes(operatorVersion: "0.2.0")
        #expect(notes.count == 1)
        #expect(notes.first?.hasPrefix("a, c run Trivet 0.1.0, and this machine has 0.2.0.") == true)
    }
}
