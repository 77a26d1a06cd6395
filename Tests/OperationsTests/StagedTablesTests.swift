import Escaping
import Glibc
import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import DataStores

@Suite(.serialized, .enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Loading whole tables` {
    @Test func `a dump of whole tables is loaded beside the database, and renamed into it`() async throws {
        try await LoadedForum.with { forum async throws in
            let job = forum.job()
            let dump = try #require(HostFile.text(forum.server.directory["dump"]))
            #expect(try await job.fault(of: .prepare(.input(.plain)), sql: dump) == nil)
            #expect(try await forum.run(LoadedForum.leftovers).count == 1)
            #expect(try await forum.rows() == ["1", "2", "9"])
            #expect(try await job.fault(of: .discard) == nil)
            #expect(try await forum.run(LoadedForum.leftovers).isEmpty)
            #expect(try await forum.load("cat dump") == nil)
            #expect(try await forum.rows() == ["1", "9"])
            #expect(try await forum.run("\(LoadedForum.leftovers); \(LoadedForum.loaders)").isEmpty)
        }
    }

    @Test func `large tables load over several connections, and an error names the line of the dump`() async throws {
        try await LoadedForum.with { forum async throws in
            for name in ["a", "b"] {
                let rows = "SELECT seq AS id, REPEAT('x', 30000) AS words FROM seq_1_to_100"
                try await forum.run("CREATE TABLE \(name) (id INT PRIMARY KEY, words TEXT) \(rows)")
            }
            try await forum.shell("\(DatabaseDump.command("forum", socket: forum.server.socket)) > large")
            try await forum.run("DELETE FROM a; DELETE FROM b")
            let counts = "SELECT COUNT(*) FROM a; SELECT COUNT(*) FROM b"
            let line = try await forum.shell("grep -n '^CREATE TABLE .visit' large | cut -d: -f1").joined()
            let failure = try await forum.load("sed '\(line)s/($/(nonsense/' large")
            #expect(failure?.words?.contains("at line \(line):") == true)
            #expect(try await forum.run("\(counts); \(LoadedForum.leftovers)") == ["0", "0"])
            #expect(try await forum.load("cat large") == nil)
            #expect(try await forum.run(counts) == ["100", "100"])
        }
    }

    @Test func `the foreign key of a table that stays refers to the loaded table`() async throws {
        try await LoadedForum.with { forum async throws in
            try await forum.run("CREATE TABLE reply (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES post (id))")
            #expect(try await forum.load("cat dump") == nil)
            #expect(try await forum.run("INSERT INTO reply VALUES (1); SELECT id FROM post") == ["1"])
        }
    }

    @Test func `a file that is no dump is refused as invalid input`() async throws {
        try await LoadedForum.with { forum async throws in
            let failure = try await forum.load("head -c 1000 /dev/zero")
            #expect(failure?.kind == .invalid)
            #expect(failure?.what == "input is not an SQL dump; forum was not changed")
        }
    }

    @Test func `a load removes the tables that a killed one has left`() async throws {
        try await LoadedForum.with { forum async throws in
            for name in [StagedTables.prefix(of: "forum") + "x", StagedTables.aside(of: "forum")] {
                try await forum.run("CREATE DATABASE \(name); CREATE TABLE \(name).post (id INT)")
            }
            #expect(try await forum.load("cat dump") == nil)
            #expect(try await forum.rows() == ["1", "9"])
            #expect(try await forum.run(LoadedForum.leftovers).isEmpty)
        }
    }

    @Test func `the replay of the binary log includes the databases of a load`() async throws {
        try await LoadedForum.with { forum async throws in
            let patterns: [String] = BinaryLogReplay.patterns(for: "forum").map { Quote.sqlString($0) }
            let names: [String] = [StagedTables.prefix(of: "forum") + "x", StagedTables.prefix(of: "wiki") + "x"]
            var found: [String] = []
            for name in names + ["forum", StagedTables.aside(of: "forum")] {
                let tests: [String] = patterns.map { "'\(name).post' LIKE \($0)" }
                found += try await forum.run("SELECT \(tests.joined(separator: " OR "))")
            }
            #expect(found == ["1", "0", "1", "1"])
        }
    }

    @Test func `a load is refused while a replacement has moved only a part of the tables`() async throws {
        try await LoadedForum.with { forum async throws in
            try await forum.run("CREATE DATABASE aside COMMENT '\(DatabaseNames.swapping)/forum/copy/out'")
            let failure = try await forum.load("cat dump")
            #expect(failure?.words?.contains("trivet db replace forum copy") == true)
            #expect(try await forum.rows() == ["1", "2", "9"])
        }
    }
}
