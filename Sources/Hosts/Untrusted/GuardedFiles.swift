import Escaping
package import Estate
import Glibc

/// Reads local files whose paths come from untrusted input, and refuses to read the operator's keys.
package struct GuardedFiles: Sendable {
    private struct Identity: Equatable {
        var device: dev_t
        var inode: ino_t

        init(_ status: stat) {
            device = status.st_dev
            inode = status.st_ino
        }
    }

    private let keyPaths: [String]
    /// The device and inode of each key, which identify it even through a hard link or a bind mount.
    private let keyIdentities: [Identity]

    /// Creates a file reader that refuses to read the operator's private key files, whose paths are given in `keys`.
    package init(keys: [String] = []) {
        keyPaths = keys.compactMap(Self.realPath)
        keyIdentities = keys.compactMap(Self.status).map(Identity.init)
    }

    /// The absolute path without links, or nil if nothing is there.
    package static func realPath(_ path: String) -> String? { status(path).map { _ in HostFile.followed(path) } }

    /// Reads a regular file, or returns nil for a missing path or a directory. `/dev/null` is allowed, because Compose
    /// files use it as an empty file.
    package func read(_ path: String) throws(FileRefusal) -> [UInt8]? {
        guard path != "/dev/null" else { return [] }
        guard let status = Self.status(path), status.st_mode & S_IFMT != S_IFDIR else { return nil }
        try refuseKey(at: path)
        guard status.st_mode & S_IFMT == S_IFREG else {
            throw FileRefusal("`\(path)` is a device, a pipe or a socket", "name a regular file")
        }
        let limit = Limit.fileBytes
        guard status.st_size <= limit.maximum else {
            throw FileRefusal("`\(path)` is larger than \(limit.amount)", limit.remedy)
        }
        guard let bytes = HostFile.read(path, flags: O_NONBLOCK | O_NOCTTY, limit: limit.maximum) else {
            throw FileRefusal("`\(path)` cannot be read", "correct its permissions")
        }
        return bytes
    }

    /// Throws if the path is one of the operator's keys, or a directory that contains one.
    package func refuseKey(at path: String) throws(FileRefusal) {
        guard let status = Self.status(path) else { return }
        if keyIdentities.contains(Identity(status)) {
            throw FileRefusal(
                "`\(path)` is your key to the estate's secrets, which no stack may have",
                "remove the line that names the key file"
            )
        }
        let real = HostFile.followed(path)
        if let key = keyPaths.first(where: { Paths.isWithin($0, real) }) {
            throw FileRefusal(
                "`\(path)` contains `\(key)`, your key to the estate's secrets",
                "use a directory that does not contain the key"
            )
        }
    }

    /// Calls `stat`. A path that contains a NUL byte gives nil, because the kernel would truncate it.
    private static func status(_ path: String) -> stat? {
        var status = stat()
        return unsafe !path.utf8.contains(0) && stat(path, &status) == 0 ? status : nil
    }
}
