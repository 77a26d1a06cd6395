import EngineTypes
import FoundationEssentials
import Testing

/// The comparison itself must notice each kind of break.
@Suite struct ReleasedDocumentTests {
    private struct Disk: Codable {
        enum State: String, Codable, CaseIterable { case up, down }
        var name: String
        var sizes: [Int]
        var state: State
        var note: String?
    }

    private func losses(_ lines: String...) -> [String] {
        ReleasedDocument(lines).losses { try JSONEncoder().encode(LenientDecoder(value: $0).decode(Disk.self)) }
    }

    @Test func `new keys and new values pass`() {
        #expect(losses("sizes[] number", "note? string") == [])
        #expect(losses(#"state "down""#) == [])
    }

    @Test(arguments: ["title string", "remark? string", "name number", "sizes number", #"state "up" | "gone""#])
    func `a lost key, a changed type and a lost value fail`(line: String) { #expect(losses(line).count == 1) }

    @Test func `stored data fails when a key becomes required`() {
        let document = ReleasedDocument(["name? string", "sizes[] number", #"state "up""#])
        let losses = document.losses { sample in
            try JSONEncoder().encode(JSONDecoder().decode(Disk.self, from: JSONEncoder().encode(sample)))
        }
        #expect(!losses.isEmpty)
    }
}
