import FoundationEssentials
import Testing

@testable import Migration

@Suite struct InventoryTextTests {
    @Test func `a file that mixes Latin-1 and UTF-8 stays readable, and keeps its bytes`() throws {
        let content: [UInt8] = Array("# Gr".utf8) + [0xfc, 0xdf] + Array("e\nAuthName Geschützt\n".utf8)
        let old = try #require(OldServer("file\t/a\t\(Data(content).base64EncodedString())\nend\t-\teA==\n"))
        #expect(old.lines("file", "/a") == ["# Grüße", "AuthName Geschützt"])
        #expect(old.bytes("file", "/a") == content)
        #expect(old.text("file", "/a") == nil)
    }
}
