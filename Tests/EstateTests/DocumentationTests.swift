import Estate
import Testing

@Suite struct `The documentation of the estate file` {
    @Test(arguments: ["weather", "one-host"])
    func `comes with examples that are without faults`(name: String) {
        let root = Golden.directory.split(separator: "/").dropLast(3).joined(separator: "/")
        let example = "/\(root)/examples/\(name)"
        let result = EstateCheck.check(
            estateText: Golden.text(at: "\(example)/trivet.yaml") ?? "",
            file: "trivet.yaml",
            files: FileSource { path in Golden.text(at: "\(example)/\(path)").map { Array($0.utf8) } },
            secretNames: nil
        )
        #expect(result.faults == [])
        #expect(result.stacks.contains { !$0.volumes.isEmpty })
    }

    @Test func `comes with a Terraform example that spreads its servers and protects their volumes`() throws {
        let root = Golden.directory.split(separator: "/").dropLast(3).joined(separator: "/")
        let blocks = try #require(Golden.text(at: "/\(root)/examples/terraform/main.tf")).split(
            separator: "\nresource "
        )
        let server = try #require(blocks.first { $0.hasPrefix("\"hcloud_server\"") })
        let volume = try #require(blocks.first { $0.hasPrefix("\"hcloud_volume\"") })
        #expect(server.contains("placement_group_id = hcloud_placement_group.spread.id"))
        #expect(volume.contains("delete_protection = true"))
        #expect(volume.contains("prevent_destroy = true"))
    }

    @Test func `has rows for the kept, ignored and refused service keys`() {
        #expect(ServiceKeyRow.all.filter { !$0.keys.isEmpty }.count == 3)
    }

    @Test(arguments: ServiceKeyRow.all)
    func `lists every key of a service`(row: ServiceKeyRow) throws {
        for key in row.keys {
            let compose = "services: { a: { image: nginx, \(key): { a: b } } }"
            let estate = Estate(name: "x", hosts: [Host(name: "box", ssh: .local, address: "127.0.0.1")])
            let reading = ComposeReader.read(
                stack: StackSpec(name: "s", compose: "c"),
                of: estate,
                files: FileSource(["c": compose]),
                secrets: [:]
            )
            let words = reading.faults.map(\.problem) + reading.notes.map(\.text)
            #expect(words.contains { $0.contains("Swarm cannot honour") } == (row.name == "refused"), "\(key)")
            #expect(words.contains { $0.hasPrefix("ignored: ") } == (row.name == "ignored with a note"), "\(key)")
            #expect(!words.contains { $0.contains("unknown key `\(key)`") }, "\(key)")
        }
    }
}

/// A row of the documentation's table of service keys.
struct ServiceKeyRow: Sendable, CustomTestStringConvertible {
    var name: String
    var keys: [String]

    var testDescription: String { name }

    static let all: [ServiceKeyRow] = {
        let root = Golden.directory.split(separator: "/").dropLast(3).joined(separator: "/")
        let lines = (Golden.text(at: "/\(root)/docs/reference/compose.md") ?? "").split(separator: "\n")
        return ["kept", "ignored with a note", "refused"].compactMap { name in
            guard let line = lines.first(where: { $0.hasPrefix("| \(name) |") }) else { return nil }
            let own = line.split(separator: ";").first ?? line
            let words = own.split(separator: "`").enumerated().filter { $0.offset % 2 == 1 }.map { String($0.element) }
            let plain = words.filter { word in
                word.utf8.allSatisfy { (97...122).contains($0) || $0 == 95 } && word != "build" && word != "image"
            }
            return ServiceKeyRow(name: name, keys: plain)
        }
    }()
}
