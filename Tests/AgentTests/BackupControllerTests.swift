import Engines
import Estate
import Foundation
import Planning
import Synchronization
import Systems
import Testing

@testable import Agent

/// The leader's view of one peer's backups.
final class BackupControllerTests: Sendable {
    private let registry = BackupItem(.registry)
    private let settings = BackupSettings(BackupSpec(target: .rest("https://backup.example/")), estate: "tern")
    /// After any reading of the repository.
    private let began = Date(timeIntervalSince1970: 4_000_000_000)
    private let peer = Mutex<HostBackups?>(nil)
    private let unlockRequests = Mutex(0)

    private func makeController() -> BackupController {
        BackupController(
            runner: BackupRunner(
                host: "kestrel",
                settings: { self.settings },
                logs: "/nonexistent",
                volumes: EmptyVolumes()
            ),
            dependencies: BackupController.Dependencies(
                leader: LeaderTask { true },
                isWriter: { false },
                services: { nil },
                others: { [PeerBackups(name: "osprey", answer: self.peer.withLock { $0 })] },
                start: { _, _ in },
                removeStaleLocks: { self.unlockRequests.withLock { $0 += 1 } },
                repository: RepositoryReader { _ in CommandResult(status: 0, output: "[]") },
                stores: []
            )
        )
    }

    private func report(_ output: String) throws {
        let log = #"JOB 4000000000 {"save":{"_0":"registry"}}"# + "\n\(output)"
        let record = try #require(BackupRecord(log: log, host: "osprey", isAlive: true))
        peer.withLock { $0 = HostBackups(host: "osprey", offers: [registry], records: [record]) }
    }

    @Test(arguments: [true, false])
    func `a backup stays known when its host is lost or fails at the next one`(isLost: Bool) async throws {
        let controller = makeController()
        try report("END 4000000009 0")
        _ = await controller.pass()
        if isLost { peer.withLock { $0 = nil } } else { try report("END 4000000099 90") }
        _ = await controller.pass()
        #expect(await controller.estate().saved(registry) == began)
    }

    @Test func `a job that waits for a lock makes all hosts remove their stale locks`() async throws {
        try report("lock: waiting for lock 7308b3b5")
        _ = await makeController().pass()
        #expect(unlockRequests.withLock { $0 } == 1)
    }

    @Test func `the scheduler hurries only while requested backups wait for a young job`() throws {
        try report("")
        let reported: HostBackups? = peer.withLock { $0 }
        var host = try #require(reported)
        let unhurried = BackupController.pause(in: EstateBackups(hosts: [host]), hasAssigned: false, now: began + 1)
        host.wishes = [HostBackups.BackupRequest(item: BackupItem(.users), since: began)]
        let estate = EstateBackups(hosts: [host])
        let early = BackupController.pause(in: estate, hasAssigned: false, now: began + 1)
        let late = BackupController.pause(in: estate, hasAssigned: false, now: began + 60)
        let expected: [Duration] = [.seconds(1), .milliseconds(200), .seconds(1)]
        #expect([unhurried, early, late] == expected)
    }

    @Test func `the last good backups stay known while the repository cannot be read`() async {
        let known = [Restic.Snapshot(id: "1", time: began, paths: [], tags: ["registry"])]
        let reader = RepositoryReader { _ in throw Planning.Failure(.refused, "no route") }
        let listing = await reader.read(
            settings,
            records: [],
            previous: HostBackups.RepositoryListing(at: began, snapshots: known)
        )
        #expect(listing.snapshots == known)
        #expect(listing.problem == "no route")
    }
}
