import CLinux
import FoundationEssentials
import Glibc
import Planning

/// Lets programs such as restic and `cp` work in a directory whose entries a container can replace with symbolic links
/// at any time.
package enum LinklessMount {
    /// Runs `body` with another path to the directory, below which the kernel follows no link. Child processes can use
    /// that path until `body` returns.
    ///
    /// - Parameter directory: an absolute path. It is refused if it leads through a link.
    package static func with(_ directory: String, _ body: (String) async throws -> Void) async throws {
        let opened = unsafe open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard opened >= 0 else { throw HostFile.systemFailure("opening \(directory)") }
        defer { close(opened) }
        let reached = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(opened)")
        guard reached.utf8.elementsEqual(directory.utf8) else {
            throw Failure(.refused, "\(directory) was replaced during the restore")
        }
        let tree = trivet_mount_without_links(opened)
        guard tree >= 0 else { throw HostFile.systemFailure("mounting \(directory) without symbolic links") }
        defer { close(tree) }
        try await body("/proc/\(getpid())/fd/\(tree)")
    }
}
