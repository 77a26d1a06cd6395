import Foundation
import Hosts

/// Gives the root of a directory with these files, as a host would have them.
func withHostTree<Value>(_ files: [String: String], _ body: (String) async throws -> Value) async throws -> Value {
    let root = "/tmp/trivet-host-\(UUID().uuidString.prefix(8))"
    defer { try? FileManager.default.removeItem(atPath: root) }
    for (path, text) in files { try HostFile.write(root + path, Array(text.utf8), owner: nil, group: nil) }
    return try await body(root)
}
