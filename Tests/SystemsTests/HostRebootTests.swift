import Planning
import TestSupport
import Testing

@testable import Platform
@testable import Systems

@Suite struct HostRebootTests {
    typealias ObservedState = HostReboot.ObservedState
    typealias Note = HostReboot.Note

    /// A host that has done all but what a test says.
    static func seen(
        note: Note? = Note(boot: "1"),
        boot: String? = "1",
        drain: HostDrain.ObservedState = HostDrain.ObservedState(isDrained: true),
        isReady: Bool = true,
        lacks: [String] = [],
        ceph: HostCephState? = HostCephState(hasDisks: true, isHeld: true)
    ) -> ObservedState {
        ObservedState(note: note, boot: boot, drain: drain, isReady: isReady, lacks: lacks, ceph: ceph)
    }

    static func next(_ seen: ObservedState, followsServices: Bool = true) -> HostReboot.Step {
        HostReboot.next(seen, hasCeph: true, followsServices: followsServices)
    }

    @Test(arguments: [false, true])
    func `a reboot begins by draining the host and recording its boot ID`(wasDrained: Bool) {
        let seen = Self.seen(note: nil, drain: HostDrain.ObservedState(isDrained: wasDrained))
        #expect(Self.next(seen) == .begin(Note(boot: "1", staysDrained: wasDrained)))
    }

    @Test func `nothing begins on a host that does not answer`() {
        #expect(Self.next(Self.seen(note: nil, boot: nil)) == .wait("the host to respond"))
    }

    @Test func `a host reboots after its tasks have stopped and Ceph's flag is set`() {
        let running = HostDrain.ObservedState(isDrained: true, running: ["site_web.1"])
        #expect(Self.next(Self.seen(drain: running)) == .wait("site_web.1 to stop on the host"))
        #expect(Self.next(Self.seen(ceph: HostCephState(hasDisks: true))) == .hold)
        #expect(Self.next(Self.seen()) == .reboot)
        #expect(Self.next(Self.seen(ceph: HostCephState(hasDisks: false))) == .reboot)
    }

    @Test func `services that find no other place are waited for, unless by force`() {
        let short = Self.seen(drain: HostDrain.ObservedState(isDrained: true, short: ["site_web 0 of 1"]))
        #expect(Self.next(short) == .wait("site_web 0 of 1 to run elsewhere"))
        #expect(Self.next(short, followsServices: false) == .reboot)
    }

    @Test func `a host is not rebooted while Ceph has no quorum`() {
        #expect(Self.next(Self.seen(ceph: nil)) == .wait("Ceph's monitors to reach a quorum"))
        #expect(HostReboot.next(Self.seen(ceph: nil), hasCeph: false) == .reboot)
    }

    @Test func `Ceph's flag is cleared and services resume once the host has fully recovered`() {
        let away = HostCephState(hasDisks: true, isHeld: true, missing: ["its Ceph monitor", "osd.1"])
        let recovering = HostCephState(hasDisks: true, recovering: ["3 of 88 placement groups to become clean"])
        let whole = HostCephState(hasDisks: true)
        #expect(Self.next(Self.seen(boot: nil)) == .wait("the host to respond"))
        #expect(Self.next(Self.seen(boot: "2", isReady: false)) == .wait("the Swarm to report the host as ready"))
        #expect(Self.next(Self.seen(boot: "2", ceph: away)) == .wait("its Ceph monitor, osd.1"))
        #expect(Self.next(Self.seen(boot: "2")) == .release)
        #expect(Self.next(Self.seen(boot: "2", ceph: recovering)) == .wait("3 of 88 placement groups to become clean"))
        #expect(
            Self.next(Self.seen(boot: "2", lacks: ["its shared storage"], ceph: whole)) == .wait("its shared storage")
        )
        #expect(Self.next(Self.seen(boot: "2", ceph: whole)) == .finish(resuming: true))
    }

    @Test func `a host that somebody had drained before stays drained`() {
        let seen = Self.seen(
            note: Note(boot: "1", staysDrained: true),
            boot: "2",
            ceph: HostCephState(hasDisks: true)
        )
        #expect(Self.next(seen) == .finish(resuming: false))
    }

    static func upgrading(
        _ updates: PackageUpdates?,
        boot: String = "1",
        isHeld: Bool = true,
        drain: HostDrain.ObservedState = HostDrain.ObservedState(isDrained: true)
    ) -> HostReboot.Step {
        let seen = ObservedState(
            note: Note(boot: "1", upgrades: true),
            boot: boot,
            drain: drain,
            ceph: HostCephState(hasDisks: true, isHeld: isHeld),
            updates: updates
        )
        return HostReboot.next(seen, hasCeph: true, upgrades: true)
    }

    static let waiting = PackageUpdates([.init("runc", installed: "1", candidate: "2")])

    @Test func `a drained host is upgraded, and reboots if outdated programs still run`() {
        let running = HostDrain.ObservedState(isDrained: true, running: ["site_web.1"])
        #expect(Self.upgrading(nil, drain: running) == .wait("site_web.1 to stop on the host"))
        #expect(Self.upgrading(nil, isHeld: false) == .look)
        #expect(Self.upgrading(Self.waiting, isHeld: false) == .hold)
        #expect(Self.upgrading(Self.waiting) == .upgrade)
        #expect(Self.upgrading(PackageUpdates(outdated: ["docker"])) == .reboot)
        #expect(Self.upgrading(PackageUpdates()) == .release)
        #expect(Self.upgrading(PackageUpdates(), isHeld: false) == .finish(resuming: true))
    }

    @Test func `an update of PostgreSQL disturbs services only on a member of the estate's`() {
        let update = "Inst postgresql-17 [17.5] (17.6 Debian:13/stable [amd64])\n"
        #expect(!PackageUpdates(CommandResult(status: 0, output: update)).disturbsServices)
        #expect(PackageUpdates(CommandResult(status: 0, output: "Member postgres\n" + update)).disturbsServices)
    }

    @Test func `an upgrade that a loss of power cut off goes on, and reboots at most once for it`() {
        #expect(Self.upgrading(nil, boot: "2") == .look)
        #expect(Self.upgrading(Self.waiting, boot: "2") == .begin(Note(boot: "2", upgrades: true)))
        let odd = PackageUpdates(outdated: ["kernel"])
        #expect(Self.upgrading(odd, boot: "2", isHeld: false) == .finish(resuming: true))
    }

    @Test func `a reboot that was begun becomes an upgrade when that is asked for`() {
        let step = HostReboot.next(Self.seen(note: Note(boot: "1", staysDrained: true)), hasCeph: true, upgrades: true)
        #expect(step == .begin(Note(boot: "1", staysDrained: true, upgrades: true)))
    }

    @Test func `an unfinished reboot goes first, and the database writer and Swarm leader go last`() {
        let status = HostDrainRefusalTests.status(drained: ["h3"], rebooting: "h3")
        #expect(HostReboot.order(["h1", "h2", "h3"], in: status) == ["h3", "h2", "h1"])
    }

    @Test func `a reboot never finishes while Ceph's flag is set`() {
        for held in [true, false] {
            for boot in ["1", "2"] {
                let step = Self.next(Self.seen(boot: boot, ceph: HostCephState(hasDisks: true, isHeld: held)))
                if case .finish = step { #expect(!held) }
            }
        }
    }

    @Test(arguments: [
        Note(boot: "b-1"), Note(boot: "b-1", staysDrained: true), Note(boot: "b-1", upgrades: true),
        Note(boot: "b-1", upgrades: true, isAgentDriven: true),
    ])
    func `the reboot note round-trips through the node's label`(note: Note) {
        let swarm = SwarmSample(nodes: [SwarmSample.node("a", note: note.text), SwarmSample.node("b")])
        #expect(swarm.listing.nodes.map(HostReboot.note) == [note, nil])
    }

    @Test func `Ceph's state of a host is that of its own daemons`() throws {
        var cluster = try #require(try CephWorld.whole().seen.cluster)
        for (id, host) in ["a", "b", "c"].enumerated() { cluster.osds[id]?.host = host }
        (cluster.groups, cluster.cleanGroups) = (88, 88)
        #expect(HostCephState(of: "b", in: cluster) == HostCephState(hasDisks: true))
        cluster.quorum = ["a", "c"]
        cluster.osds[1]?.isUp = false
        cluster.held = ["b"]
        cluster.cleanGroups = 80
        let state = HostCephState(of: "b", in: cluster)
        #expect(state.isHeld)
        #expect(state.missing == ["its Ceph monitor", "osd.1"])
        #expect(state.recovering == ["8 of 88 placement groups to become clean"])
        #expect(HostCephState(of: "a", in: cluster).missing.isEmpty)
    }
}
