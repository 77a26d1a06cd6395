import Escaping
package import Estate
import Glibc

/// Reads files of this machine whose paths a stranger may have chosen.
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
    /// A hard link or a bind mount leads to a key by another path.
    private let keyIdentities: [Identity]

    /// - Parameter keys: the operator's keys, which are never read.
    package init(keys: [String] = []) {
        keyPaths = keys.compactMap(Self.realPath)
        keyIdentities = keys.compactMap(Self.status).map(Identity.init)
    }

    /// The absolute path without links, or nil if nothing is there.
    package static func realPath(_ path: String) -> String? { status(path).map { _ in HostFile.followed(path) } }

    /// Returns nil where there is nothing, or a directory. Compose files use `/dev/null` for an empty file.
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

    /// Refuses a key, and any directory above one.
    package func refuseKey(at path: String) throws(FileRefusal) {
        guard let status = Self.status(path) else { return }
        if keyIdentities.contains(Identity(status)) {
            throw FileRefusal(
                "`\(path)` is your key to the estate's secrets, which no stack may have",
                "remove the line that names it"
            )
        }
        let real = HostFile.followed(path)
        if let key = keyPaths.first(where: { Paths.isWithin($0, real) }) {
            throw FileRefusal(
                "`\(path)` contains `\(key)`, your key to the estate's secrets",
                "name a directory without it"
            )
        }
    }

    /// The kernel would end a path at a NUL.
    private static func status(_ path: String) -> stat? {
        var status = stat()
        return unsafe !path.utf8.contains(0) && stat(path, &status) == 0 ? status : nil
    }
}
