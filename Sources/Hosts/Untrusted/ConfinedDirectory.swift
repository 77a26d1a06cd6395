import Escaping
import Glibc
import Planning

/// Writes files with untrusted paths inside one directory, without following symbolic links.
package struct ConfinedDirectory: Sendable {
    /// The directory to write into. It may itself be a symbolic link, because the operator chose it.
    package let root: String

    package init(_ root: String) { self.root = root }

    package func write(_ text: String, to path: String) throws { try write(bytes: Array(text.utf8), to: path) }

    /// Replaces a file or a link at the path. A file that is replaced keeps its mode.
    package func write(bytes: [UInt8], to path: String, mode: String = "0644") throws {
        let place = try absolute(path)
        let kept = Self.kind(of: place) == S_IFREG ? FileStatus(place)?.mode : nil
        try HostFile.write(place, bytes, mode: kept ?? mode, owner: nil, group: nil)
    }

    /// Renames a file or directory to the path. A directory that is there already keeps its other entries.
    package func move(_ origin: String, to path: String) throws {
        let place = try absolute(path)
        guard Self.kind(of: origin) == S_IFDIR, Self.kind(of: place) != nil else {
            guard unsafe rename(origin, place) == 0 else { throw HostFile.systemFailure("writing \(place)") }
            return
        }
        for name in try FileSystem.names(in: origin) { try move("\(origin)/\(name)", to: "\(path)/\(name)") }
    }

    /// Resolves an untrusted relative path to an absolute path inside the root directory.
    ///
    /// - Throws: ``Failure`` if the path leaves the root, or if one of its directories is a symbolic link.
    package func absolute(_ path: String) throws -> String {
        guard Paths.staysInside(path), !path.isEmpty else {
            throw Failure(.invalid, "\(path) would be written outside \(root)", next: "correct that path in the source")
        }
        var directory = ""
        for name in Paths.components(of: path).dropLast() {
            directory = Paths.join(directory, name)
            guard Self.kind(of: "\(root)/\(directory)") == S_IFLNK else { continue }
            throw Failure(
                .invalid,
                "\(path) would be written through the link \(directory)",
                next: "replace the link with a directory"
            )
        }
        return "\(root)/\(path)"
    }

    private static func kind(of path: String) -> mode_t? {
        var status = stat()
        return unsafe lstat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
    }
}
