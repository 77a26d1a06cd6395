import Glibc
import Planning
import Platform
import TestSupport
import Testing

@testable import Migration
@testable import Operations

@Suite(.serialized, .enabled(if: geteuid() == 0, "needs root"), .patientTimeouts) struct `The watch over an old copy` {
    private func moved(_ pair: DatabasePair) async throws -> (site: MovingForum, watch: OldCopyWatch) {
        let site = try MovingForum(pair)
        try await site.shell("mkdir www/logs; echo visit > www/logs/access.log")
        try await site.move()
        let watch = OldCopyWatch(sql: site.target().databases.sql)
        try watch.begin()
        return (site, watch)
    }

    @Test func `names a later file and table until they are accepted, and ignores the web server's logs`() async throws
    {
        try await DatabasePair.with { pair in
            let (site, watch) = try await moved(pair)
            #expect(try await site.shell("ls storage/volumes/pages/logs") == [])
            try await site.shell("echo visit >> www/logs/access.log; cp www/logs/access.log www/logs/access.log.1")
            #expect(try await watch.review(accepted: []) == nil)

            try await site.shell("echo 12 > www/wind; touch -d 2001-01-01 www/wind")
            // MariaDB keeps the time of a write only to the second.
            try await pair.run("DO SLEEP(1); INSERT INTO post VALUES (36)", on: pair.old)
            let report = try await watch.check(isThorough: false)
            #expect(report.changes == ["the table forum.post", "the file \(pair.files["www"])/wind"])
            let refusal = await #expect(throws: Failure.self) { try await watch.review(accepted: []) }
            #expect(refusal?.next?.contains("trivet move forum --accept old-copy-changed") == true)

            #expect(try await watch.review(accepted: [OldCopyReport.decision]) == nil)
            #expect(try await watch.check(isThorough: true).changes == [])
            await #expect(throws: Failure.self) { try await site.target(back: true).copy() }
            try await pair.run("DELETE FROM post WHERE id = 36", on: pair.old)
            #expect(try await watch.check(isThorough: true).changes == ["the table forum.post"])
        }
    }

    @Test func `does not report the copy of a move back, and keeps its findings while the server is away`() async throws
    {
        try await DatabasePair.with { pair in
            let (site, watch) = try await moved(pair)
            try await site.shell("echo newer > storage/volumes/pages/index")
            try await pair.run("INSERT INTO post VALUES (2)", on: pair.estate)
            try await site.target(back: true).copy()
            #expect(try await watch.check(isThorough: true).changes == [])

            try await site.shell("echo 12 > www/wind")
            #expect(try await watch.check(isThorough: false).files.count == 1)
            try pair.replace("ssh", with: "echo timed out >&2; exit 255")
            let report = try await watch.check(isThorough: false)
            #expect(report.files.count == 1)
            #expect(report.error?.contains("timed out") == true)
        }
    }

    @Test func `does not report the rows that db follow has brought, but later ones and files`() async throws {
        try await DatabasePair.with { pair in
            let (site, watch) = try await moved(pair)
            try await site.shell("echo 12 > www/wind")
            try watch.suspend(["forum"])
            try await pair.run("INSERT INTO post VALUES (36)", on: pair.old)
            #expect(try await watch.check(isThorough: true).tables == [])
            try await watch.resume(["forum"])
            #expect(try await watch.check(isThorough: true).changes == ["the file \(pair.files["www"])/wind"])
            try await pair.run("INSERT INTO post VALUES (37)", on: pair.old)
            #expect(try await watch.check(isThorough: true).tables == ["forum.post"])
        }
    }

    @Test func `reports a file although the old database server has been stopped`() async throws {
        try await DatabasePair.with { pair in
            let (site, watch) = try await moved(pair)
            try await site.shell("echo 12 > www/wind")
            try pair.replace("mariadb", with: "echo cannot connect >&2; exit 1")
            let report = try await watch.check(isThorough: false)
            #expect(report.files.count == 1)
            #expect(report.error?.contains("cannot connect") == true)
        }
    }
}
