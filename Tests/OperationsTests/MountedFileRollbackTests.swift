import Foundation
import Planning
import TestSupport
import Testing

@testable import Systems

@Suite(.patientTimeouts) struct `The rollback of a mounted directory` {
    private func rollBack(_ site: MountedSite, to revision: String?, isTrial: Bool = false) async throws -> [String] {
        let request = FileRollback(revisions: ["site_conf": revision ?? ""], isTrial: isTrial)
        let output = try await site.run(request.command(), on: "box").output
        return try JSONDecoder().decode([String].self, from: Data(output.utf8))
    }

    @Test func `brings back changed and deleted files by several edits, and a later apply edits them again`()
        async throws
    {
        let site = try MountedSite(["index": "1", "old/page": "old"])
        try await site.apply()
        try await site.shell("echo -n 2 > conf/index; rm -r conf/old; mkdir conf/new; echo -n new > conf/new/page")
        try await site.apply()
        let second = try await site.revision()
        try await site.shell("echo -n 3 > conf/index")
        try await site.apply()
        #expect(try await rollBack(site, to: nil) == [])
        #expect(try await site.shell("cd $V; cat index old/page; ls") == "1oldindex\nold\n")
        #expect(try await rollBack(site, to: second) == [])
        #expect(try await site.shell("cd $V; cat index new/page; ls") == "2newindex\nnew\n")
        try await site.apply()
        #expect(site.text("index") == "3")
    }

    @Test func `keeps what the application has written since`() async throws {
        let site = try MountedSite(["index": "1", "settings": "1"])
        try await site.apply()
        try await site.shell("echo -n 2 | tee conf/index conf/settings; mkdir conf/uploads; touch conf/uploads/readme")
        try await site.apply()
        try await site.shell("echo -n own > $V/settings; echo -n photo > $V/uploads/photo")
        #expect(try await rollBack(site, to: nil) == [])
        #expect(["index", "settings", "uploads/photo", "uploads/readme"].map(site.text) == ["1", "own", "photo", nil])
    }

    @Test func `changes nothing if the earlier files are gone, or if it is only a trial`() async throws {
        let site = try MountedSite(["index": "1"])
        try await site.apply()
        try await site.shell("echo -n 2 > conf/index")
        try await site.apply()
        #expect(try await rollBack(site, to: nil, isTrial: true) == [])
        try await site.shell("rm host/.copied/.earlier/site_conf/contents/*")
        #expect(try await rollBack(site, to: nil) == ["the earlier files of the volume site_conf are no longer kept"])
        #expect(site.text("index") == "2")
    }
}
