import Escaping
package import FoundationEssentials
import Glibc
package import Planning

/// Reads and writes local files. Writes are atomic, so a reader never sees a partial file.
package enum HostFile {
    /// Reads a whole file, or returns nil on error. It ignores the reported size, which is 0 for files in `/proc`.
    package static func read(_ path: String) -> [UInt8]? { read(path, flags: 0, limit: .max) }

    /// Reads a file that a service's user may have replaced. It returns nil for a file over 1 MiB, and never blocks on
    /// a pipe or a device.
    package static func untrustedText(_ path: String) -> String? {
        read(path, flags: O_NONBLOCK | O_NOCTTY, limit: 1 << 20).map { String(decoding: $0, as: UTF8.self) }
    }

    static func read(_ path: String, flags: Int32, limit: Int) -> [UInt8]? {
        let file = unsafe open(path, O_RDONLY | O_CLOEXEC | flags)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var content: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 1 << 12)
        while true {
            let count = unsafe Glibc.read(file, &chunk, chunk.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0, content.count <= limit else { return nil }
            guard count > 0 else { return content }
            content += chunk[..<count]
            if count == chunk.count, count < 1 << 16 { chunk += chunk }
        }
    }

    package static func text(_ path: String) -> String? {
        read(path).map { String(decoding: $0, as: UTF8.self) }
    }

    package static func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }

    /// Writes a temporary file, sets its mode and owner, syncs it to disk and renames it to `path`.
    ///
    /// If `owner` or `group` is nil, the file gets the user or group of this process.
    ///
    /// - Throws: ``Failure`` with the operating system's message, for example if the disk is full.
    package static func write(
        _ path: String,
        _ content: [UInt8],
        mode: String = "0644",
        owner: String? = "root",
        group: String? = "root"
    ) throws {
        let ids = (user: try owner.map(id(ofUser:)) ?? .max, group: try group.map(id(ofGroup:)) ?? .max)
        try makeDirectory(parent(of: path))
        let temporary = "\(path).trivet-new"
        do {
            try save(content, to: temporary, permissions: permissions(mode), ids)
            guard unsafe rename(temporary, path) == 0 else { throw systemFailure("replacing \(path)") }
        } catch {
            unsafe unlink(temporary)
            throw error
        }
    }

    /// Sets a file's mode and owner. It refuses a symbolic link, with which any user who can write to the directory
    /// could redirect the change to another file.
    package static func setOwnership(_ path: String, mode: String, owner: String, group: String) throws {
        let user = try id(ofUser: owner)
        let group = try id(ofGroup: group)
        guard unsafe fchmodat(AT_FDCWD, path, permissions(mode), AT_SYMLINK_NOFOLLOW) == 0,
            unsafe lchown(path, user, group) == 0
        else {
            guard errno != EOPNOTSUPP else {
                throw Failure(
                    .refused,
                    "\(path) is a symbolic link, so its owner and mode were not changed",
                    next: "put a file or a directory in its place, then run `trivet apply` again"
                )
            }
            throw systemFailure("setting owner and mode of \(path)")
        }
    }

    /// Resolves symbolic links, such as one to a larger disk. A link in a directory that belongs to root is safe to
    /// follow, because root created it.
    package static func followed(_ path: String) -> String {
        guard let real = unsafe realpath(path, nil) else { return path }
        defer { unsafe free(real) }
        return unsafe String(cString: real)
    }

    private static func permissions(_ mode: String) -> mode_t { mode_t(mode, radix: 8) ?? 0o600 }

    /// Creates a directory and its missing parents.
    ///
    /// - Parameter mode: the mode of each new directory, or nil to use the process's umask.
    package static func makeDirectory(_ path: String, mode: Int? = nil) throws {
        guard !exists(path) else { return }
        do {
            try FileManager.default.createDirectory(
                atPath: path,
                withIntermediateDirectories: true,
                attributes: mode.map { [.posixPermissions: $0] }
            )
        } catch {
            throw Failure(.failed, "creating the directory \(path) failed", words: "\(error)")
        }
    }

    package static func remove(_ path: String) throws {
        guard unsafe unlink(path) == 0 || errno == ENOENT else { throw systemFailure("removing \(path)") }
    }

    package static func parent(of path: String) -> String {
        let parts = path.splitBytes(at: "/").dropLast()
        return (Paths.isAbsolute(path) ? "/" : "") + parts.joined(separator: "/")
    }

    /// Writes a new file. Owner and mode are set through the descriptor, because another user could replace the path
    /// meanwhile.
    private static func save(
        _ content: [UInt8],
        to path: String,
        permissions: mode_t,
        _ ids: (user: uid_t, group: gid_t)
    ) throws {
        // Remove the temporary file of an earlier attempt.
        unsafe unlink(path)
        let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw systemFailure("opening \(path)") }
        defer { close(descriptor) }
        var written = 0
        while written < content.count {
            let count = unsafe content.withUnsafeBytes { bytes in
                unsafe Glibc.write(descriptor, bytes.baseAddress?.advanced(by: written), content.count - written)
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw systemFailure("writing \(path)") }
            written += count
        }
        // The sandbox of unprivileged units denies `fchown`, even if it would change nothing.
        let keepsOwner: Bool = ids.user == uid_t.max && ids.group == gid_t.max
        guard keepsOwner || fchown(descriptor, ids.user, ids.group) == 0, fchmod(descriptor, permissions) == 0 else {
            throw systemFailure("setting owner and mode of \(path)")
        }
        guard fsync(descriptor) == 0 else { throw systemFailure("writing \(path) to the disk") }
    }

    private static func id(ofUser name: String) throws -> uid_t {
        if name == "root" { return 0 }
        guard let entry = unsafe getpwnam(name) else {
            throw Failure(.failed, "there is no user \(name) on this host", next: "install the package that creates it")
        }
        return unsafe entry.pointee.pw_uid
    }

    private static func id(ofGroup name: String) throws -> gid_t {
        if name == "root" { return 0 }
        guard let entry = unsafe getgrnam(name) else {
            throw Failure(
                .failed,
                "there is no group \(name) on this host",
                next: "install the package that creates it"
            )
        }
        return unsafe entry.pointee.gr_gid
    }

    /// Builds a failure from the current `errno`.
    package static func systemFailure(_ what: String) -> Failure {
        let code = errno
        let words = unsafe String(cString: strerror(code))
        let next = code == ENOSPC ? "free space on that file system (`df -h`), then run `trivet apply` again" : nil
        return Failure(.failed, "\(what) failed", words: words, next: next)
    }
}

/// A file's metadata, with the owner and group as names and the mode as an octal string.
package struct FileStatus: Sendable, Equatable {
    package var isDirectory: Bool
    package var mode: String
    package var owner: String
    package var group: String
    /// The modification time, in seconds since 1970.
    package var modified: Double

    /// Reads a file's metadata. Returns nil if the path does not exist.
    package init?(_ path: String) {
        guard let all = try? FileManager.default.attributesOfItem(atPath: path) else { return nil }
        isDirectory = all[.type] as? FileAttributeType == .typeDirectory
        let bits = all.number(.posixPermissions) ?? 0
        mode = Digits.padded(bits & 0o7777, to: 4, radix: 8)
        owner = all[.ownerAccountName] as? String ?? ""
        group = all[.groupOwnerAccountName] as? String ?? ""
        modified = (all[.modificationDate] as? Date)?.timeIntervalSince1970 ?? 0
    }
}

extension [FileAttributeKey: Any] {
    /// Reads a numeric attribute. It may be stored as any integer type, or as an object if full Foundation is linked.
    package func number(_ key: FileAttributeKey) -> Int? {
        (self[key] as? any BinaryInteger).map { Int($0) } ?? self[key] as? Int
    }
}
