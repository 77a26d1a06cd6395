import Logging
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

/// Each test runs the agent of the standby `b`. The primary `a` has held its lock since revision 7.
@Suite(.testClock) struct PostgresElectionRunnerTests {
    /// A member whose reports reach etcd, but never get a response.
    private final class Standby: PostgresMemberProbe {
        let fenced: Mutex<Set<String>>
        /// The values that were sent to etcd. An empty one withdraws the report.
        let sent = Mutex<[String]>([])
        /// How often the runner has read its configuration, which it does before each step.
        let steps = Mutex<Int>(0)
        private let canFence: Bool

        init(fenced: Set<String> = [], canFence: Bool = true) {
            self.fenced = Mutex(fenced)
            self.canFence = canFence
        }

        func fencedAddresses() async throws -> Set<String> { fenced.withLock { $0 } }
        func link() async throws -> CalledElection.Link { CalledElection.Link() }

        func keys() async throws -> PatroniKeys {
            PatroniKeys([PatroniKeys.leaderKey: PatroniKeys.Entry(value: "a", revision: 7)])
        }

        func fence(_ addresses: Set<String>) async throws {
            guard canFence else { throw Planning.Failure(.failed, "nft has failed") }
            fenced.withLock { $0 = addresses }
        }

        func commit(_ transaction: EtcdTransaction) async throws -> Bool {
            let value: String = transaction.value ?? "deletion"
            sent.withLock { $0.append(value) }
            guard value.isEmpty else { throw Planning.Failure(.timeout, "etcd does not respond") }
            return true
        }
    }

    /// Runs the agent for a few steps with each set of lost hosts.
    private func run(_ standby: Standby, losing phases: [Set<String>]) async throws {
        let members = ["a", "b", "c"].map { PostgresCluster.Member(host: $0, address: "\($0).invalid") }
        let cluster = PostgresCluster(members: members)
        let suspects = Suspects()
        suspects.lost.put(phases[0])
        let journal = try Journal(path: JournalTests.path(), host: "b")
        let runner = PostgresElectionRunner(
            host: "b",
            config: {
                standby.steps.withLock { $0 += 1 }
                return cluster
            },
            member: standby,
            suspects: suspects,
            journal: journal,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await runner.run() }
            for lost in phases {
                suspects.lost.put(lost)
                let start: Int = standby.steps.withLock { $0 }
                try await waitUntil {
                    TestClock.current.advance(seconds: 5)
                    let steps: Int = standby.steps.withLock { $0 }
                    return steps >= start + 5
                }
            }
            group.cancelAll()
        }
    }

    @Test func `a restarted agent lifts the fence that it left against a host that has returned`() async throws {
        let standby = Standby(fenced: ["a.invalid"])
        try await run(standby, losing: [[]])
        let fenced: Set<String> = standby.fenced.withLock { $0 }
        #expect(fenced.isEmpty)
    }

    @Test func `a member that cannot fence the primary does not report that it has`() async throws {
        let standby = Standby(canFence: false)
        try await run(standby, losing: [["a"]])
        let sent: [String] = standby.sent.withLock { $0 }
        #expect(sent.isEmpty)
    }

    @Test func `a report that got no response is withdrawn when the primary returns`() async throws {
        let standby = Standby()
        try await run(standby, losing: [[], ["a"], []])
        let sent: [String] = standby.sent.withLock { $0 }
        #expect(Array(sent.suffix(2)) == ["7", ""])
    }
}
