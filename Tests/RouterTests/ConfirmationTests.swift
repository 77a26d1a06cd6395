import NIOCore
import RouterProtocol
import Synchronization
import TestSupport
import Testing

@testable import Router

/// Commits of a user with the default settings, in front of three members of which `a` is the writer.
@Suite struct ConfirmationTests {
    @Test(arguments: [
        "INSERT INTO t VALUES (1)", "COMMIT", "SET autocommit=1", "SELECT writes()", "DO 1; DO 2", "DELETE unmarked",
    ])
    func `a client hears of a commit only once another member has it`(statement: String) async throws {
        try await withCluster { cluster, client, members in
            cluster.change { $0.othersLag = true }
            let isDone = Mutex(false)
            async let response = {
                defer { isDone.withLock { $0 = true } }
                return try await client.ask(statement)
            }()
            try await waitUntil { members[1].confirmations > 3 && members[2].confirmations > 3 }
            #expect(!isDone.withLock { $0 })
            cluster.change { $0.othersLag = false }
            _ = try await response
            #expect(members[0].statements.count { $0 == statement } == 1)
        }
    }

    @Test func `a statement that commits nothing does not wait for lagging members`() async throws {
        try await withCluster { cluster, client, members in
            cluster.change { $0.othersLag = true }
            for statement in ["SELECT reads()", "UPDATE nothing", "BEGIN"] { _ = try await client.ask(statement) }
            #expect(members.map(\.confirmations) == [0, 0, 0])
        }
    }

    @Test func `the outcome is unknown if the writer is lost before another member has confirmed`() async throws {
        try await withCluster { cluster, client, members in
            cluster.change { $0.othersLag = true }
            async let error = #expect(throws: ErrorPacket.self) { try await client.ask("INSERT INTO t VALUES (1)") }
            try await waitUntil { members[1].confirmations > 3 }
            await members[0].die()
            cluster.change { ($0.view, $0.size, $0.othersLag) = (4, 2, false) }
            #expect(await error?.state == "08007")
            #expect(!members[1].statements.contains("INSERT INTO t VALUES (1)"))
            #expect(try await client.ask("INSERT INTO t VALUES (2)") == [])
        }
    }

    @Test func `a commit survives the loss of another member`() async throws {
        try await withCluster { cluster, client, members in
            cluster.change { $0.othersLag = true }
            async let response = client.ask("INSERT INTO t VALUES (1)")
            try await waitUntil { members[1].confirmations > 3 }
            await members[1].die()
            cluster.change { ($0.view, $0.size, $0.othersLag) = (4, 2, false) }
            #expect(try await response == [])
        }
    }

    @Test func `a member that is alone runs no write, but serves reads`() async throws {
        try await withCluster(isAlone: true, queue: 0.3) { _, client, members in
            let error = await #expect(throws: ErrorPacket.self) { try await client.ask("INSERT INTO t VALUES (1)") }
            #expect(error?.code == 1047)
            #expect(!members[0].statements.contains("INSERT INTO t VALUES (1)"))
            let rows = try await client.ask("SELECT 1")
            #expect(rows == [["a", "0"]])
            let doubt = await #expect(throws: ErrorPacket.self) { try await client.ask("COMMIT") }
            #expect(doubt?.state == "08007")
        }
    }

    @Test func `a member from which the operator has recovered the cluster commits alone`() async throws {
        try await withCluster(isAlone: true) { cluster, client, _ in
            cluster.change { $0.isExempt = true }
            let response = try await client.ask("INSERT INTO t VALUES (1)")
            #expect(response == [])
        }
    }

    @Test func `a first member commits alone while the second gets its data, and with it from then on`() {
        var snapshot = ClusterSnapshot(["a", "b", "c"].map { .init(name: $0, address: $0, port: 1) })
        snapshot.set(.usable, of: 0)
        snapshot.set(ClusterSnapshot.Cluster(size: 2, isExemptFromMajority: true), of: 0)
        #expect(snapshot.confirmations(for: 0) == 0)
        snapshot.set(.usable, of: 1)
        #expect(snapshot.confirmations(for: 0) == 1)
    }

    @Test func `the server reports commits again after a client has chosen the tracked variables`() async throws {
        try await withCluster { _, client, members in
            _ = try await client.ask("set session_track_system_variables='autocommit'")
            _ = try await client.ask("BEGIN")
            #expect(members[0].connection(of: SessionState.commitTracking) != nil)
        }
    }

    // MARK: The stage

    private final class Cluster: Sendable {
        struct State {
            var (view, size) = (3, 3)
            var othersLag = false
            var isExempt = false
        }

        private let state = Mutex(State())

        func change(_ body: (inout State) -> Void) { state.withLock { body(&$0) } }

        func report() -> KeyValuePairs<String, String> {
            let state = state.withLock { $0 }
            return [
                "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_ready": "ON", "wsrep_local_state": "4",
                "wsrep_cluster_conf_id": "\(state.view)", "wsrep_cluster_size": "\(state.size)",
                "wsrep_dbug_option": state.isExempt ? MajorityExemption.value : "",
            ]
        }

        func answer(_ text: String, on name: String) -> FakeMember.Answer {
            let gtid: [UInt8] = [0, 18, 0, 16, 9] + Array("last_gtid".utf8) + [5] + Array("7-1-9".utf8)
            let columns: [[UInt8]] = [[1], [3, 0x64, 0x65, 0x66], [0xFE, 0, 0, 2, 0], [1, 0x31]]
            switch text {
            case "SELECT writes()": return .packets(columns + [[0xFE, 0, 0, 2, 0x40]])
            case "DELETE unmarked": return .changed(1)
            case "DO 1; DO 2": return .packets([[0, 0, 0, 10, 0x40, 0, 0] + gtid, [0, 0, 0, 2, 0, 0, 0]])
            case _ where text.hasPrefix("INSERT"), "COMMIT", "SET autocommit=1":
                return .packet([0, 1, 0, 2, 0x40, 0, 0] + gtid)
            case _ where text.isConfirmation && name != "a" && state.withLock({ $0.othersLag }):
                return .error(1205, "Lock wait timeout exceeded")
            default: return text.hasPrefix("SELECT") || text.hasPrefix("SET STATEMENT") ? .row(name) : .ok()
            }
        }
    }

    private func withCluster(
        isAlone: Bool = false,
        queue: Double = RouterStage.timeoutSeconds,
        _ body: (Cluster, RouterStage.Client, [FakeMember]) async throws -> Void
    ) async throws {
        let cluster = Cluster()
        var members: [FakeMember] = []
        for name in ["a", "b", "c"] {
            let member = try await FakeMember(name, on: RouterStage.group, report: cluster.report) {
                cluster.answer($0, on: name)
            }
            members.append(member)
            if isAlone, name != "a" { await member.die() }
        }
        if isAlone { cluster.change { $0.size = 1 } }
        var settings = RouterStage.settings(members, host: "a")
        settings.limits.queue = queue
        let stage = try RouterStage(settings)
        try await stage.run { try await body(cluster, stage.client(), members) }
        for member in members { await member.die() }
    }
}
