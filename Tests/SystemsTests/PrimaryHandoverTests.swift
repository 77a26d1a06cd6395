import FoundationEssentials
import Planning
import Synchronization
import Testing

@testable import Systems

@Suite struct PrimaryHandoverTests {
    /// The host `a`, whose server refuses to stop.
    private final class Member: Sendable {
        /// All commands but those that read Patroni's state and etcd's keys.
        let changes = Mutex<[Command]>([])
        private let server: String
        private let keys: String

        init(role: String = "primary", standby: String = "sync", lock: String = "a") {
            let standbys = #"[{"application_name":"b","sync_state":"\#(standby)"}]"#
            server = #"{"state":"running","role":"\#(role)","replication":\#(standbys)}"#
            let key = Data(PatroniKeys.leaderKey.utf8).base64EncodedString()
            let value = Data(lock.utf8).base64EncodedString()
            keys = #"{"kvs":[{"key":"\#(key)","value":"\#(value)","mod_revision":"7"}]}"#
        }

        func handOver() async throws -> String? {
            try await PrimaryHandover(from: "a", run: { self.respond(to: $0) }).perform()
        }

        private func respond(to command: Command) -> CommandResult {
            let target = command.arguments.last ?? ""
            if target.hasSuffix("/patroni") { return CommandResult(status: 0, output: server + "\n200") }
            if target.hasSuffix("/kv/range") { return CommandResult(status: 0, output: keys + "\n200") }
            changes.withLock { $0.append(command) }
            return CommandResult(status: command == PostgresCommands.stepDown ? 1 : 0)
        }
    }

    @Test(arguments: [("replica", "a"), ("primary", "b")])
    func `only a primary that holds the lock steps down`(role: String, lock: String) async throws {
        let member = Member(role: role, lock: lock)
        let successor = try await member.handOver()
        let changes = member.changes.withLock { $0 }
        #expect(successor == nil && changes.isEmpty)
    }

    @Test func `a primary without a synchronous standby stays`() async {
        let member = Member(standby: "async")
        let failure = await #expect(throws: Failure.self) { try await member.handOver() }
        let changes = member.changes.withLock { $0 }
        #expect(failure?.kind == .refused && changes.isEmpty)
    }

    @Test func `the lock of a primary that did not stop is not deleted`() async {
        let member = Member()
        await #expect(throws: Failure.self) { try await member.handOver() }
        let last = member.changes.withLock { $0.last }
        #expect(last == PostgresCommands.stepDown)
    }
}
