import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

@Suite(.recordedCommands) struct FirewallWatchTests {
    @Test func `a firewall that somebody flushed is loaded again`() async throws {
        let isThere = Mutex(false)
        let path = JournalTests.path()
        defer { JournalTests.remove(path) }
        let journal = try Journal(path: path, host: "kestrel")
        var watch = FirewallWatch(journal: journal)
        watch.manifest = {
            [.init(system: SystemName("firewall"), resource: ResourceID(kind: Firewall.kind, name: "inet trivet"))]
        }
        watch.isGone = { _ in !isThere.withLock { $0 } }
        RecordedCommands.current.respond { command in
            isThere.withLock { $0 = command.arguments == ["restart", "trivet-firewall.service"] }
            return CommandResult(status: 0)
        }
        await watch.look()
        await watch.look()
        #expect(
            try await journal.entries(limit: 9).map(\.detail) == [
                "the nftables table inet trivet was missing"
            ]
        )
    }
}
