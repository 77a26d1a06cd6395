import Engines
import Estate
import Planning
import Testing

@testable import Migration

@Suite struct `The scripts of a move` {
    @Test func `get no entries that an old server has hidden behind a line break`() throws {
        let adoption = try AdoptionTests.adopted { container, old in
            let path = "/data\r\nother_files -t /payload"
            container["Mounts"] = [["Type": "bind", "Source": .string(path), "Destination": "/data"]]
            container["Image"] = "sha256:1 registry.internal:5000/site:2\nsha256:2"
            old.found["directory"] = [path: "1 1"]
        }
        let obstacles = adoption.entries.flatMap(\.obstacles).joined()
        #expect(adoption.files.isEmpty)
        #expect(obstacles.contains("not a valid path"))
        #expect(obstacles.contains("not a valid image ID"))
    }
}
