import Engines
import Estate
import Logging
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

/// Something changes or gets lost in the middle of a step of the fence.
@Suite(.testClock, .recordedCommands) struct FenceRaceTests {
    private struct DisturbedActions: FenceActions {
        let real: CephGateTests.WorldActions
        var afterTaking: @Sendable () async -> Void = {}
        var beforeBreaking: @Sendable () throws -> Void = {}
        var dropsBlocklisting = false

        func client() async throws -> String { try await real.client() }
        func look(at volume: String) async throws -> Handover.Lock? { try await real.look(at: volume) }
        func ask(_ host: String, for volume: String) async -> Handover.ReleaseResult { .silent }
        func mayBeStoppingTask(on host: String) async -> Bool { false }
        func judge(_ host: String) async -> Absence { .unclear }
        func blocked() async throws -> Set<String> { try await real.blocked() }
        func mounted(on host: String) async -> Set<String>? { nil }

        func take(_ volume: String, for client: String) async throws -> Bool {
            let isTaken = try await real.take(volume, for: client)
            await afterTaking()
            return isTaken
        }

        func breakLock(_ lock: Handover.Lock, of volume: String) async throws -> Bool {
            try beforeBreaking()
            return try await real.breakLock(lock, of: volume)
        }

        func blocklist(_ host: String, client: String?) async throws {
            if !dropsBlocklisting { try await real.blocklist(host, client: client) }
        }
    }

    /// A container that was starting gets the old mount just before it is stopped.
    private struct UnitWithLateUser: MountUnit {
        let processes: MountCareTests.FakeProcesses

        func stop() async { processes.put(["0:50"]) }
        func flushAndStop() async {}
        func start() async {}
    }

    private func makeGate(_ fixture: CephGateTests.Fixture, _ disturb: (inout DisturbedActions) -> Void) -> CephGate {
        var actions = DisturbedActions(real: CephGateTests.WorldActions(host: "b", world: fixture.world))
        disturb(&actions)
        return CephGate(host: "b", actions: actions, journal: fixture.journal, engine: { .ceph })
    }

    private func makeWatchdog(_ fixture: MountCareTests.Fixture, doubt: @escaping @Sendable () async -> Void = {})
        -> MountWatchdog
    {
        let usual = fixture.care
        return MountWatchdog(
            watch: usual.watch,
            gate: usual.gate,
            users: usual.users,
            doubt: doubt,
            isWanted: usual.isWanted,
            isBlocklisted: usual.isBlocklisted,
            blocklist: usual.blocklist,
            staleLocks: usual.staleLocks,
            journal: usual.journal,
            logger: usual.logger,
            unit: UnitWithLateUser(processes: fixture.processes)
        )
    }

    @Test func `a lock that was taken during a remount is taken again for the new client`() async throws {
        let fixture = try CephGateTests.Fixture()
        defer { fixture.end() }
        let world = fixture.world
        let gate = makeGate(fixture) { actions in
            actions.afterTaking = { world.change { $0.clients["b"] = "b2" } }
        }
        try await gate.acquire("v")
        #expect(world.read { $0.lock?.client } == "b2")
    }

    @Test func `a host that is cut off while it takes a lock does not get the volume`() async throws {
        let fixture = try CephGateTests.Fixture()
        defer { fixture.end() }
        let itself = Mutex<CephGate?>(nil)
        let closing: @Sendable () async -> Void = {
            let own: CephGate? = itself.withLock { $0 }
            await own?.close(because: .cutOff)
        }
        let gate = makeGate(fixture) { $0.afterTaking = closing }
        itself.withLock { $0 = gate }
        await #expect(throws: Planning.Failure.self) { try await gate.acquire("v") }
    }

    @Test func `a lock whose release may still arrive is replaced before the volume is used again`() async throws {
        let fixture = try CephGateTests.Fixture()
        defer { fixture.end() }
        let isSilent = Mutex(true)
        let breaking: @Sendable () throws -> Void = {
            if isSilent.withLock({ $0 }) { throw CephGateTests.World.Silence() }
        }
        let gate = makeGate(fixture) { $0.beforeBreaking = breaking }
        try await gate.acquire("v")
        await #expect(throws: CephGateTests.World.Silence.self) { try await gate.release("v") }
        isSilent.withLock { $0 = false }
        try await gate.acquire("v")
        #expect(fixture.world.read { $0.lock?.locker } == "client.2")
    }

    @Test func `the lock of an earlier client stays unless Ceph confirms its blocklisting`() async throws {
        let fixture = try CephGateTests.Fixture()
        defer { fixture.end() }
        let gate = makeGate(fixture) { $0.dropsBlocklisting = true }
        try await gate.acquire("v")
        fixture.world.change { $0.clients["b"] = "b2" }
        await #expect(throws: Planning.Failure.self) { try await gate.release("v") }
        #expect(fixture.world.read { $0.lock?.client } == "b1")
    }

    @Test(arguments: [("h3", ["0/1", "0/2"]), ("h1", ["0/1"])])
    func `a holder's newer client is blocklisted too, but never this host's own`(host: String, clients: [String])
        async throws
    {
        let docker = FenceServicesTests.docker(nil)
        defer { docker.stop() }
        let (tools, known) = (FenceServicesTests.CephCommands(settledAfter: 0), PeerMountCache())
        let address = "10.78.0.\(host.dropFirst())"
        known.put(CephMountStatus(.working, client: "\(address):0/2"), of: host, at: address)
        let actions = CephFenceActions(
            host: "h1",
            ceph: tools.client("trivet-fence"),
            mounts: MountWatch(probe: MountCareTests.FakeMount()),
            neighbours: FenceServicesTests.neighbours(docker),
            known: known
        )
        try await actions.blocklist(host, client: "\(address):0/1")
        let year = CephFenceActions.blocklistSeconds
        let expected: [String] = clients.map { "trivet-fence: osd blocklist add \(address):\($0) \(year)" }
        #expect(tools.said == expected)
    }

    @Test func `after an unexpected remount no volume is given out until all locks are in doubt`() async throws {
        let fixture = try MountCareTests.Fixture()
        defer { fixture.end() }
        let gate = fixture.gate
        let wasClosed = Mutex<[Bool]>([])
        let watchdog = makeWatchdog(fixture) {
            let isClosed = await gate.isClosed(because: .mounting)
            wasClosed.withLock { $0.append(isClosed) }
        }
        var memory = MountWatchdog.Memory(device: "0:49")
        await watchdog.pass(&memory)
        let all: [Bool] = wasClosed.withLock { $0 }
        #expect(all == [true])
    }

    @Test func `a container that starts during a repair of the mount is killed too`() async throws {
        let fixture = try MountCareTests.Fixture()
        defer { fixture.end() }
        fixture.mount.change { $0.identity = MountIdentity(client: "10.0.0.1:0/1", isBlocklisted: true) }
        var memory = MountWatchdog.Memory(device: "0:50")
        await makeWatchdog(fixture).pass(&memory)
        #expect(fixture.processes.left.isEmpty)
    }
}
