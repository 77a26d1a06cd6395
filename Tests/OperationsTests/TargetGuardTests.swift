import Glibc
import Hosts
import Planning
import TestSupport
import Testing

@testable import Migration
@testable import Operations

@Suite(.serialized, .enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `Data on the target of a move`
{
    @Test(arguments: [true, false])
    func `a move back refuses newer rows and files on the old server, and keeps them once that is accepted`(
        isRecorded: Bool
    ) async throws {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await site.move(isRecorded: isRecorded)
            try await site.shell("touch -d '1 hour ago' etc/trivet-moving/forum.state")
            try await pair.run("INSERT INTO post VALUES (2)", on: pair.estate)
            try await pair.run("INSERT INTO post VALUES (36)", on: pair.old)
            try await site.shell("echo photo > www/upload; touch -d 2001-01-01 www/upload")
            try await pair.call("switch")

            let refusal = await #expect(throws: Failure.self) { try await site.target(back: true).copy() }
            #expect(refusal?.words?.contains("upload") == true)
            #expect(refusal?.words?.contains("The database forum has changed tables: post") == true)
            #expect(refusal?.next?.contains("trivet move forum --back --accept overwrite-old-server") == true)
            #expect(try await pair.run("SELECT id FROM post", on: pair.old) == ["1", "36"])
            #expect(try await site.shell("ls www") == ["index", "upload"])

            try await site.target(back: true, accepting: "overwrite-old-server").copy()
            let kept = try #require(try await site.keptDatabases(on: pair.old).first)
            let rows = try await pair.run("SELECT id FROM post; SELECT id FROM \(kept).post", on: pair.old)
            #expect(rows == ["1", "2", "1", "36"])
            #expect(
                try await site.shell("ls www; cat kept/*/upload | uniq; stat -c %a kept") == ["index", "photo", "700"]
            )
            #expect(site.said.contains("kept in the database \(kept)"))
            #expect(try await pair.call("finish_databases").contains("DROP DATABASE `\(kept)`"))
        }
    }

    @Test func `a move back gives the files that a container has taken over to their former owner`() async throws {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await site.shell("chown -R 103:106 www")
            try await site.move()
            try await site.shell("echo row > storage/volumes/pages/new; chown -R 999:999 storage/volumes/pages")
            try await site.move(back: true)
            #expect(try await site.shell("stat -c %u:%g www www/index www/new | uniq") == ["103:106"])
        }
    }

    @Test func `a move back that fails on another writer loses none of its rows and files, however often it runs`()
        async throws
    {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await site.move()
            let back = site.target(back: true)
            try await back.copy()
            try await pair.run("INSERT INTO post VALUES (36)", on: pair.old)
            try await site.shell("echo photo > www/upload")
            let failure = await #expect(throws: Failure.self) { try await back.copyFinalChanges() }
            #expect(failure?.what.contains("forum.post differs") == true)
            try await back.recordFailedCutOver()

            try await site.move(back: true)
            let kept = try #require(try await site.keptDatabases(on: pair.old).last)
            #expect(try await pair.run("SELECT id FROM \(kept).post", on: pair.old) == ["1", "36"])
            #expect(try await site.shell("cat kept/*/upload") == ["photo"])
        }
    }

    @Test func `an application moves there, back and there again without a question or a leftover in the estate`()
        async throws
    {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await site.target().copy()
            try await site.shell("echo second > www/page")
            try await site.move()
            try await pair.run("INSERT INTO post VALUES (2)", on: pair.estate)
            try await site.shell("echo third > storage/volumes/pages/page")
            try await site.move(back: true)
            #expect(try await site.shell("cat www/page") == ["third"])
            try await site.move()
            #expect(try await pair.run("SELECT id FROM post", on: pair.estate) == ["1", "2"])
            #expect(try await site.keptDatabases(on: pair.estate).isEmpty)
            #expect(try await site.shell("ls storage/volumes") == ["pages"])
        }
    }

    @Test(arguments: [true, false])
    func `a finished move is not repeated over the estate's data, which is kept once that is accepted`(isRecorded: Bool)
        async throws
    {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await site.move(isRecorded: isRecorded)
            try await pair.run("INSERT INTO post VALUES (2)", on: pair.estate)
            try await site.shell("echo newer > storage/volumes/pages/index; rm etc/trivet-moving/forum.state")

            let refusal = await #expect(throws: Failure.self) { try await site.target().copy() }
            #expect(refusal?.words == "The volume pages has files: index\nThe database forum has tables: post")
            #expect(try await site.shell("cat storage/volumes/pages/index") == ["newer"])

            let decision = try await site.target(accepting: "overwrite-estate").copy()
            #expect(decision?.name == "overwrite-estate")
            let kept = try #require(try await site.keptDatabases(on: pair.estate).first)
            #expect(try await pair.run("SELECT MAX(id) FROM \(kept).post", on: pair.estate) == ["2"])
            #expect(
                try await site.shell("cd storage/volumes; cat pages_replaced_*/index pages/index") == [
                    "newer", "first",
                ]
            )
        }
    }

    @Test(arguments: [true, false])
    func `a dump that breaks off leaves the database as it was, with its triggers, views and routines`(back: Bool)
        async throws
    {
        try await DatabasePair.with { pair in
            let server = back ? pair.old : pair.estate
            if back { try await pair.run("CREATE TABLE post (id INT PRIMARY KEY)", on: pair.estate) }
            let own = """
                CREATE TABLE own (id INT PRIMARY KEY); CREATE SEQUENCE s NOCACHE; DO NEXTVAL(s);
                CREATE TABLE child (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES own (id));
                CREATE TRIGGER twice BEFORE INSERT ON own FOR EACH ROW SET NEW.id = 2 * NEW.id;
                CREATE VIEW v AS SELECT id FROM own; CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 7;
                INSERT INTO own VALUES (1); INSERT INTO child VALUES (2)
                """
            try await pair.run(own, on: server)
            try await pair.run("SET GLOBAL log_bin_trust_function_creators = 1", on: pair.estate)
            let cutting = #"""
                case "$*" in *--master-data*) /usr/bin/mariadb-dump "$@" | sed '/^-- Dumping data/,$d'; exit 2 ;; esac
                exec /usr/bin/mariadb-dump "$@"
                """#
            try pair.replace("mariadb-dump", with: cutting)
            let site = try MovingForum(pair)
            let failure = await #expect(throws: Failure.self) { try await site.target(back: back).databases.follow() }
            #expect(failure?.what.hasSuffix("its previous data is in place") == true, "\(failure?.description ?? "")")
            let query =
                "INSERT INTO own VALUES (3); INSERT INTO child VALUES (6); SELECT id FROM v; SELECT f(), NEXTVAL(s)"
            #expect(try await pair.run(query, on: server) == ["2", "6", "7\t2"])
            let definers = "SELECT definer FROM information_schema.triggers WHERE trigger_schema = 'forum'"
            #expect(try await pair.run(definers, on: server) == [back ? "root@localhost" : "forum@%"])
            #expect(try await site.keptDatabases(on: server).isEmpty)
        }
    }

    @Test func `a move that failed asks again about the estate's own tables, and its retry keeps them`() async throws {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            try await pair.run("CREATE TABLE own (id INT PRIMARY KEY) SELECT 5 AS id", on: pair.estate)
            try pair.replace("rsync", with: "exit 11")
            await #expect(throws: Failure.self) { try await site.target(accepting: "overwrite-estate").copy() }
            try await site.shell("rm bin/rsync")
            let refusal = await #expect(throws: Failure.self) { try await site.target().copy() }
            #expect(refusal?.words == "The database forum has tables: own")
            try await site.target(accepting: "overwrite-estate").copy()
            let kept = try #require(try await site.keptDatabases(on: pair.estate).first)
            #expect(try await pair.run("SELECT id FROM \(kept).own", on: pair.estate) == ["5"])
        }
    }

    @Test(arguments: [true, false])
    func `the retry of a failed cut-over keeps the estate's tables only if they differ from the source`(differs: Bool)
        async throws
    {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            let target = site.target()
            try await target.copy()
            if differs { try await pair.run("INSERT INTO post VALUES (36)", on: pair.estate) }
            try? await target.copyFinalChanges()
            try await target.recordFailedCutOver()
            try await target.copy()
            var rows: [String] = []
            for kept in try await site.keptDatabases(on: pair.estate) {
                rows += try await pair.run("SELECT id FROM \(kept).post", on: pair.estate)
            }
            let expected: [String] = differs ? ["1", "36"] : []
            #expect(rows == expected)
        }
    }

    @Test func `files and rows that were written after an interrupted copy are saved by the next one`() async throws {
        try await DatabasePair.with { pair in
            let site = try MovingForum(pair)
            let target = site.target()
            try target.files.context.recordIdle(.estate, time: nil)
            try await site.shell("echo photo > storage/volumes/pages/upload")
            try await pair.run("CREATE TABLE own (id INT PRIMARY KEY) SELECT 5 AS id", on: pair.estate)
            try await target.copy()
            #expect(
                try await site.shell("cd storage/volumes; cat pages_replaced_*/upload; ls pages") == ["photo", "index"]
            )
            let kept = try #require(try await site.keptDatabases(on: pair.estate).first)
            #expect(try await pair.run("SELECT id FROM \(kept).own", on: pair.estate) == ["5"])
        }
    }

    @Test func `a table that only the replica has is kept when the replication ends`() async throws {
        try await DatabasePair.with { pair in
            try await pair.move.follow()
            try await pair.run("CREATE TABLE orders (id INT PRIMARY KEY) SELECT 5 AS id", on: pair.estate)
            try await pair.move.stopFollowing()
            let kept = try #require(try await MovingForum(pair).keptDatabases(on: pair.estate).first)
            #expect(try await pair.run("SHOW TABLES; SELECT id FROM \(kept).orders", on: pair.estate) == ["post", "5"])
        }
    }
}
