import Testing

@testable import Router

/// Member 0 is the writer. It stands at position 10 in each test.
@Suite struct CommitPositionsTests {
    private struct Status {
        var position = 10
        var replicated = 0
        var commits = 0
        var running = 0
        var view = 1
        var size = 2

        var report: MemberReport {
            MemberReport(values: [
                "wsrep_on": "ON", "wsrep_cluster_status": "Primary", "wsrep_cluster_conf_id": "\(view)",
                "wsrep_cluster_size": "\(size)", "wsrep_last_committed": "\(position)",
                "wsrep_replicated": "\(replicated)",
                "wsrep_local_commits": "\(commits)", "wsrep_open_connections": "\(running)",
            ])
        }
    }

    /// - Parameter other: the other member's reports, one second apart.
    /// - Returns: the second until which the writer is known to have all acknowledged writes.
    private func complete(writer: Status = Status(), other: Status...) -> Int64? {
        let start = ContinuousClock.now
        var positions = CommitPositions()
        for (second, status) in other.enumerated() {
            positions.note(status.report, of: 1, asked: start + .seconds(second))
        }
        positions.note(writer.report, of: 0, asked: start + .seconds(60))
        return positions.completeUntil(0).map { ($0 - start).components.seconds }
    }

    @Test func `members at one position prove the writer complete until the oldest of their reports`() {
        #expect(complete(other: Status(), Status()) == 1)
    }

    @Test func `a member that finishes the writer's schema change first has acknowledged nothing`() {
        #expect(complete(other: Status(), Status(), Status(position: 15)) == 2)
    }

    @Test func `a write that waits on another member need not be seen`() {
        #expect(complete(other: Status(), Status(), Status(replicated: 1)) == 2)
    }

    @Test func `a write that another member committed must be seen`() {
        let ahead = Status(position: 12, replicated: 1, commits: 1)
        #expect(complete(other: Status(replicated: 1), Status(replicated: 1), ahead, ahead) == nil)
    }

    @Test func `a commit that the position may not include yet proves nothing`() {
        #expect(complete(other: Status(), Status(), Status(replicated: 1, commits: 1)) == nil)
    }

    @Test func `a schema change that the previous writer has finished must be seen`() {
        let running = Status(replicated: 1, running: 1)
        #expect(complete(other: running, running, running) == 2)
        #expect(complete(other: running, running, Status(position: 11, replicated: 1)) == nil)
    }

    @Test func `a member of the cluster that does not answer may have written anything`() {
        #expect(complete(writer: Status(size: 3), other: Status(size: 3), Status(size: 3)) == nil)
    }

    @Test func `a writer that the others have left is not complete`() {
        #expect(complete(other: Status(view: 2), Status(view: 2)) == nil)
    }
}
