import Foundation
import Planning
import Testing

@testable import Hosts

struct TextBlockTests {
    @Test func `removing a block does not create a file that is gone`() throws {
        let path = "/tmp/trivet-block-\(UUID().uuidString)"
        defer { try? HostFile.remove(path) }
        try TextBlock.rewrite(path, with: nil)
        #expect(!HostFile.exists(path))
    }
}
