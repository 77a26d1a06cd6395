import Glibc
import Planning
import Synchronization
import Systems
import TestSupport
import Testing

@testable import Agent

@Suite(.enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Finding unfinished swaps` {
    @Test func `the server is asked only while a database has the comment of a swap`() async throws {
        try await LocalMariaDB.with { server async throws in
            let queries = Counter()
            let probe = SwapProbe(directory: "\(server.directory.path)/data") { statements in
                queries.value.withLock { $0 += 1 }
                return try await server.run(statements).lines
            }
            _ = try await server.run("CREATE DATABASE forum COMMENT 'posts'")
            #expect(try await probe.unfinished().isEmpty)
            #expect(queries.value.withLock { $0 } == 0)

            _ = try await server.run("CREATE DATABASE aside COMMENT '\(DatabaseNames.swapping)/forum/copy/out'")
            #expect(try await probe.unfinished().map(\.command) == ["trivet db replace forum copy"])
            _ = try await server.run("ALTER DATABASE aside COMMENT ''")
            #expect(try await probe.unfinished().isEmpty)
        }
    }

    private final class Counter: Sendable {
        let value = Mutex(0)
    }
}
