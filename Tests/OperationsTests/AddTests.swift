import Estate
import FoundationEssentials
import Hosts
import Import
import Planning
import TestSupport
import Testing
import Workspace

@testable import Migration
@testable import Operations

@Suite(.patientTimeouts) struct AddTests {
    @Test(arguments: [
        (
            "https://github.com/ann/apps/blob/main/wiki/compose.yaml#L3",
            "https://raw.githubusercontent.com/ann/apps/main/wiki/compose.yaml"
        ),
        ("https://github.com/ann/wiki", "https://raw.githubusercontent.com/ann/wiki/HEAD"),
        ("https://git.example/ann/apps/-/blob/main/Wiki.yml", "https://git.example/ann/apps/-/raw/main/Wiki.yml"),
    ])
    func `a repository page URL becomes the raw file URL, which gives the stack its name`(page: String, file: String) {
        #expect(AddSource.raw(page) == file)
        #expect(StackAdder.name(of: file) == "wiki")
    }

    @Test func `what the Compose file needs is copied with it, and nothing else`() async throws {
        let root = "/tmp/trivet-add-\(UUID().uuidString)"
        defer { try? FileManager.default.removeItem(atPath: root) }
        let files = [
            "estate/trivet.yaml": "estate: tern\nhosts: { box: local }\n", "old/a.conf": "a", "old/wiki/pages/a": "a",
            "old/wiki/notes": "a",
            "old/wiki/compose.yaml": "services: { web: { image: a, volumes: ['../a.conf:/a', './pages:/b'] } }",
        ]
        for (path, text) in files { try HostFile.write("\(root)/\(path)", Array(text.utf8), owner: nil, group: nil) }
        let workspace = try Workspace(named: "\(root)/estate")
        let source = try AddSource("\(root)/old/wiki", allowing: ["\(root)/old/a.conf"], for: workspace)
        let addition = StackAddition(
            name: "site",
            compose: try await source.composeFile(),
            to: try workspace.estate(),
            from: source.files,
            answers: .init()
        )
        try await AddedStack(addition, from: source, into: workspace, secrets: [:]).write()
        let copied = try await Shell.check(
            Command("find", ["\(root)/estate/stacks/site", "-type", "f", "-printf", "%P\\n"])
        )
        #expect(copied.lines.sorted() == ["a.conf", "wiki/compose.yaml", "wiki/pages/a"])
        #expect(try workspace.check(secrets: [:]).stacks.first?.volumes.map(\.seed) == ["stacks/site/wiki/pages"])

        let foreign = try AddSource("https://apps.example/compose.yaml", for: workspace)
        #expect(try foreign.files.read("/etc/passwd") == nil)
        let failure = #expect(throws: Failure.self) {
            try AddedStack(addition, from: foreign, into: workspace, secrets: [:])
        }
        #expect(failure?.what == "the downloaded file refers to /etc/passwd on this machine")
    }

    @Test func `a mounted private key becomes a secret, and one in a mounted directory is reported`() async throws {
        let key = "-----BEGIN PRIVATE KEY-----\nc3Vu\n-----END PRIVATE KEY-----"
        let root = try ScratchDirectory([
            "estate/trivet.yaml": "estate: tern\nhosts: { box: local }\n", "old/key": "\(key)\n", "old/tls/a.pem": key,
            "old/compose.yaml": "services: { web: { image: a, volumes: ['./key:/etc/ssh/key', './tls:/tls'] } }",
        ])
        let workspace = try Workspace(named: root["estate"])
        let source = try AddSource(root["old"], for: workspace)
        let addition = StackAddition(
            name: "site",
            compose: try await source.composeFile(),
            to: try workspace.estate(),
            from: source.files,
            answers: .init()
        )
        var added = try AddedStack(addition, from: source, into: workspace, secrets: [:])
        try await added.reportKeysInDirectories()
        #expect(added.layout.files["stacks/site/key"] == Array("${trivet:TRIVET_SECRET_1}\n".utf8))
        #expect(added.secrets["site-secret-1"]?.reveal() == key)
        #expect(added.remarks.last?.hasSuffix(root["old/tls/a.pem"]) == true)
    }
}
