import Hosts
import Planning
import Systems
import TestSupport
import Testing

@testable import DataStores

@Suite struct RenamesTests {
    @Test func `an exchange whose second rename fails puts the files back`() async throws {
        let root = try ScratchDirectory(["pages/index": "old"])
        await #expect(throws: Failure.self) {
            try await Renames.exchange(root["pages"], for: root["missing"], keeping: root["aside"])
        }
        #expect(try FileSystem.names(in: root.path) == ["pages"])
        #expect(HostFile.text(root["pages/index"]) == "old")
    }

    @Test(.recordedCommands) func `restored files get their name only once they are on the disk`() async throws {
        let root = try ScratchDirectory(["restored": "then"])
        RecordedCommands.current.respond { _ in CommandResult(status: 1) }
        await #expect(throws: Failure.self) { try await Renames.move(root["restored"], toFreeName: root["page"]) }
        #expect(RecordedCommands.current.all.map(\.executable) == ["sync"])
    }

    @Test func `a name that has been taken meanwhile is reported, and keeps its files`() async throws {
        let root = try ScratchDirectory(["restored": "then", "page": "now"])
        let failure = await #expect(throws: JobFailure.self) {
            try await Renames.move(root["restored"], toFreeName: root["page"])
        }
        #expect(failure?.status == BackupCommands.Status.present)
        #expect(HostFile.text(root["page"]) == "now")
    }
}
