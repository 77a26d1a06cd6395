import Estate
import FoundationEssentials
import Planning
import Testing

@testable import Platform
@testable import Systems

@Suite struct PackageUpdatesTests {
    static let said = """
        Outdated kernel
        Outdated docker
        Reading package lists...
        Calculating upgrade...
        2 upgraded, 1 newly installed, 0 to remove and 0 not upgraded.
        Inst runc [1.1.15-2] (1.1.15-3 Debian-Security:13/stable-security [amd64])
        Inst linux-image-6.12.57 (6.12.57-1 Debian:13.2/stable, Debian-Security:13/stable-security [amd64])
        Inst caddy [2.6.2-12] (2.6.2-13 Debian:13.2/stable [amd64]) []
        Conf runc (1.1.15-3 Debian-Security:13/stable-security [amd64])
        Conf docker.io (26.1.5 Debian:13.2/stable [amd64])

        """

    @Test func `APT's simulation is read with new packages, and with those that are half installed`() {
        let updates = PackageUpdates(CommandResult(status: 0, output: Self.said))
        #expect(
            updates.packages == [
                .init("caddy", installed: "2.6.2-12", candidate: "2.6.2-13"),
                .init("docker.io", installed: nil, candidate: "26.1.5"),
                .init("linux-image-6.12.57", installed: nil, candidate: "6.12.57-1", isSecurity: true),
                .init("runc", installed: "1.1.15-2", candidate: "1.1.15-3", isSecurity: true),
            ]
        )
        #expect(updates.outdated == ["kernel", "docker"])
        #expect(updates.needsReboot)
        #expect(!updates.isInstalled)
    }

    @Test func `a failure to list updates is reported with APT's message`() {
        let updates = PackageUpdates(CommandResult(status: 100, errors: "E: Unmet dependencies.\n"))
        #expect(!updates.isInstalled)
        let note = "APT on kestrel cannot list the pending updates: E: Unmet dependencies."
        #expect(updates.note(of: "kestrel", now: Date()) == note)
    }

    @Test(arguments: BlueprintTests.cases)
    func `each package that Trivet holds is upgraded by it, and none of them counts as the operator's`(name: String)
        throws
    {
        let text = try String(contentsOfFile: "\(BlueprintTests.folder)/\(name).yaml", encoding: .utf8)
        let estate = try #require(EstateReader.read(text, file: "\(name).yaml").value)
        for stage in AllSystems.blueprint(Fixtures.design(estate)).stages {
            guard case .hosts(let items) = stage else { continue }
            for case .packages(let packages) in items.values.joined().map(\.resource) {
                #expect(Set(packages.held).isSubset(of: PackageUpdates.held))
            }
        }
    }

    static let security = PackageUpdates.Package("runc", installed: "1", candidate: "2", isSecurity: true)
    static let other = PackageUpdates.Package("tzdata", installed: "1", candidate: "2")

    @Test(arguments: [
        (PackageUpdates([security]), "kestrel needs 1 security update (runc)"),
        (PackageUpdates([security, other]), "kestrel needs 1 security update (runc) and 1 other update"),
        (PackageUpdates([other, other], outdated: ["kernel"]), "kestrel needs 2 updates and a reboot"),
        (PackageUpdates(), nil),
    ])
    func `pending updates are noted from the first day`(updates: PackageUpdates, note: String?) {
        #expect(updates.note(of: "kestrel", now: Date()) == note)
    }

    @Test func `what has been waiting for two weeks is a problem, and does not keep a host from being drained`() {
        func status(days: Double) -> EstateStatus {
            let now = Date(timeIntervalSince1970: 2e9)
            var updates = PackageUpdates([Self.security])
            updates.since = now - days * 86400
            var host = HostStatus(name: "h1", address: "", answered: true, docker: "26")
            host.updates = updates
            host.clock = now
            return EstateStatus(estate: "x", at: now, hosts: [host], services: [], routes: [])
        }
        let late = "h1 has been waiting 15 days for 1 security update (runc)"
        #expect(!status(days: 13).verdict.problems.contains { $0.contains("waiting") })
        #expect(status(days: 13).notes == ["h1 needs 1 security update (runc)"])
        #expect(status(days: 15).verdict.problems.contains(late))
        #expect(status(days: 15).notes.isEmpty)
    }

    @Test func `outdated package lists are reported`() throws {
        let now = Date(timeIntervalSince1970: 2e9)
        let note = PackageUpdates(listsAt: now - 20 * 86400).note(of: "kestrel", now: now)
        #expect(try #require(note).hasPrefix("the package lists of kestrel are 20 days old"))
    }
}
