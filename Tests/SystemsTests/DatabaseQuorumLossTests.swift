import EngineTypes
import Foundation
import Planning
import Synchronization
import Testing

@testable import Systems

/// Three members, of which `a` has dropped out of the cluster since it was observed.
private final class Members: HostAccess {
    let roster = Docker.Roster()
    let reachable = ["a", "b", "c"]
    let failures: [Failure] = []
    /// The hosts that were sent a statement, in order.
    let asked = Mutex<[String]>([])
    /// MariaDB's error message, by host name. A host without an entry accepts every statement.
    private let errors: [String: String]
    private let others: HostDatabase

    init(errors: [String: String], others: HostDatabase = .synced()) {
        self.errors = errors
        self.others = others
    }

    func run(_ command: Command, on host: String) async throws -> CommandResult {
        guard command != DatabaseObservation.contents else { return CommandResult(status: 0, output: "done\n") }
        asked.withLock { hosts in hosts.append(host) }
        return CommandResult(status: errors[host] == nil ? 0 : 1, errors: errors[host] ?? "")
    }

    func agent(_ request: AgentRequest, on host: String, within seconds: Double) async throws -> String {
        String(decoding: try JSONEncoder().encode(host == "a" ? .lonely() : others), as: UTF8.self)
    }

    func facts(of host: String) -> Facts? { nil }
    func observe(_ resources: [Resource], on host: String) async throws -> [Observation] { [] }
    func apply(_: Resource, _: Change, system: SystemName, on host: String, report: @escaping Reporter) async throws {}
}

@Suite struct DatabaseQuorumLossTests {
    private static let notReady = "ERROR 1047 (08S01) at line 1: WSREP has not yet prepared node for application use"
    private static let aborted = "ERROR 1213 (40001) at line 1: WSREP replication failed"

    private func createDatabase(on members: Members, isStopping: Bool = false) async throws {
        let clock = Mutex(Duration.zero)
        let time = Stopwatch(now: { clock.withLock { $0 } }, sleep: { length in clock.withLock { $0 += length } })
        let world = GaleraWorld(hosts: ["a": .synced(), "b": .synced(), "c": .synced()])
        try await DatabaseStep(DatabaseGoal(cluster: GaleraWorld.goal, databases: ["forum"], accounts: [])).perform(
            .content(.make(database: "forum")),
            ObservedDatabases(members: world.seen, contents: DatabaseContents()),
            StepContext(hosts: members, isStopping: { isStopping }, time: time)
        )
    }

    @Test(arguments: [notReady, aborted])
    func `a database is created on another member if the first has lost its quorum`(error: String) async throws {
        let members = Members(errors: ["a": error])
        try await createDatabase(on: members)
        #expect(members.asked.withLock { $0 } == ["a", "b"])
    }

    @Test func `a quorum that stays lost ends in the server's own error`() async throws {
        let members = Members(errors: ["a": Self.notReady], others: .lonely())
        let failure = await #expect(throws: Failure.self) { try await createDatabase(on: members) }
        #expect(failure?.words == Self.notReady)
        #expect(members.asked.withLock { $0 } == ["a"])
    }

    @Test func `a statement that fails for another reason is not repeated`() async throws {
        let members = Members(errors: ["a": "ERROR 1006 (HY000) at line 1: Can't create database 'forum'"])
        await #expect(throws: Failure.self) { try await createDatabase(on: members) }
        #expect(members.asked.withLock { $0 } == ["a"])
    }

    @Test func `an interrupted apply does not wait for the quorum`() async throws {
        let members = Members(errors: ["a": Self.notReady])
        await #expect(throws: Failure.self) { try await createDatabase(on: members, isStopping: true) }
        #expect(members.asked.withLock { $0 } == ["a"])
    }
}
