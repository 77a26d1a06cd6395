import Glibc
import Planning
import Synchronization
import TestSupport
import Testing

@testable import DataStores

@Suite(.serialized, .enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Swapping tables in steps` {
    private struct Interrupted: Error {}

    private static let locked = """
        SELECT user FROM mysql.global_priv WHERE user = 'forum'
        AND JSON_VALUE(priv, '$.account_locked') IN ('1', 'true')
        """

    @Test(arguments: [
        "CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DO DELETE FROM post",
        "CREATE ROLE editor; GRANT INSERT ON forum.* TO editor",
        "CREATE USER editor; GRANT INSERT ON forum.post TO editor",
        "CREATE USER editor; GRANT INSERT ON *.* TO editor",
        "ALTER USER forum ACCOUNT LOCK",
    ])
    func `tables do not move in steps if a writer cannot be locked out and let in again`(setup: String) async throws {
        try await LoadedForum.with { forum async throws in
            let replacement = DatabaseReplacement(database: "forum", other: "copy", aside: "aside")
            let server = MariaDBServer(socket: forum.server.socket)
            let swap = StepwiseSwap(replacement: replacement, query: { try await server.query($0) })
            try await forum.run("DELETE FROM mysql.global_priv WHERE user = 'root' AND host <> 'localhost'")
            #expect(try await swap.canLockWriters())
            try await forum.run(setup)
            #expect(try await swap.canLockWriters() == false)
        }
    }

    @Test func `a swap that is interrupted after any statement never mixes tables, and a later run finishes it`()
        async throws
    {
        try await LoadedForum.with { forum async throws in
            try await forum.run("CREATE DATABASE copy; CREATE TABLE copy.post SELECT 7 AS id")
            let replacement = DatabaseReplacement(database: "forum", other: "copy", aside: "aside")
            let server = MariaDBServer(socket: forum.server.socket)
            var hasOldTables: Bool?
            for _ in 0..<10 where hasOldTables == nil {
                // Each run gets to change one thing.
                let changes = Mutex(0)
                let swap = StepwiseSwap(replacement: replacement) { (sql: String) async throws -> [String] in
                    let count: Int = changes.withLock { (count: inout Int) -> Int in
                        if sql.contains(" DATABASE ") || sql.contains("RENAME") { count += 1 }
                        return count
                    }
                    guard count <= 1 else { throw Interrupted() }
                    return try await server.query(sql)
                }
                hasOldTables = try? await swap.run { _ in }
                let states: [[String]] = [["post", "visit"], [], ["post"]]
                let tables: [String] = try await forum.run("SHOW TABLES")
                #expect(states.contains(tables))
                guard hasOldTables == nil else { continue }
                let obstacles: [String] = try await forum.run(replacement.check.input ?? "")
                #expect(obstacles == ["an earlier replacement has not finished"])
                #expect(try await forum.run(replacement.look.input ?? "") == ["0"])
                #expect(try await forum.run(Self.locked) == ["forum"])
                let open: [Replacement] = try await StepwiseSwap.allUnfinished { try await server.query($0) }
                #expect(open == [Replacement(name: "forum", other: "copy", aside: "aside")])
            }
            #expect(try await forum.run(Self.locked).isEmpty)
            #expect(hasOldTables == true)
            #expect(try await forum.run("SELECT id FROM post; SELECT id FROM aside.visit") == ["7", "9"])
            #expect(try await forum.run("SHOW DATABASES LIKE 'copy'").isEmpty)
        }
    }

    @Test func `an application cannot forge the record of a swap in its own database's comment`() async throws {
        try await LoadedForum.with { forum async throws in
            try await forum.run("ALTER DATABASE forum COMMENT 'trivet is swapping tables/shop/forum/out'")
            let server = MariaDBServer(socket: forum.server.socket)
            #expect(try await StepwiseSwap.allUnfinished { try await server.query($0) }.isEmpty)
            let replacement = DatabaseReplacement(database: "shop", other: "forum", aside: "aside")
            let swap = StepwiseSwap(replacement: replacement, query: { try await server.query($0) })
            #expect(try await swap.survey().unfinished == nil)
        }
    }

    @Test func `many tables are divided into statements of a hundred`() {
        let names: [String] = (0..<250).map { "t\($0)" }
        let sizes: [Int] = TableRename.batches(of: names).map(\.count)
        #expect(sizes == [100, 100, 50])
    }
}
