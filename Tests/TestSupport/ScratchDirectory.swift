import FoundationEssentials
import Hosts

/// A temporary directory that is removed with its last reference.
package final class ScratchDirectory: Sendable {
    package let path = "/tmp/trivet-\(UUID().uuidString.prefix(13))"

    package init(_ files: [String: String] = [:]) throws {
        try HostFile.makeDirectory(path)
        try write(files)
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// The absolute path of a file in it.
    package subscript(name: String) -> String { "\(path)/\(name)" }

    package func write(_ files: [String: String], mode: String = "0644") throws {
        for (name, text) in files {
            try HostFile.write(self[name], Array(text.utf8), mode: mode, owner: nil, group: nil)
        }
    }

    package func link(_ name: String, to target: String) throws {
        try HostFile.makeDirectory(HostFile.parent(of: self[name]))
        try FileManager.default.createSymbolicLink(atPath: self[name], withDestinationPath: target)
    }

    package func text(_ name: String) -> String? { HostFile.text(self[name]) }
    package func has(_ name: String) -> Bool { HostFile.exists(self[name]) }
}

package enum Project {
    /// The root of the repository.
    package static let root = HostFile.followed(HostFile.parent(of: #filePath) + "/../..")
}
