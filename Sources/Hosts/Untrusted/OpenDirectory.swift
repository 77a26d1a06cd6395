import CLinux
import Crypto
import Escaping
import Estate
import Glibc
package import Planning

/// A directory whose entries are reached through its descriptor, and never through a symbolic link. A container can
/// replace any directory of its volume with a link at any time. All names are escaped as in ``ListedPath``.
package final class OpenDirectory: Sendable {
    private static let nameOffset = MemoryLayout<dirent>.offset(of: \.d_name) ?? 19
    private static let temporary = ".trivet-new"

    private let descriptor: Int32
    /// The directory's path, for messages.
    private let path: String

    private init(descriptor: Int32, path: String) {
        self.descriptor = descriptor
        self.path = path
    }

    deinit { close(descriptor) }

    /// Opens a directory and follows symbolic links, so the path must be trusted. Returns nil if it does not exist.
    package static func at(_ path: String) throws -> OpenDirectory? {
        let descriptor = unsafe open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        if descriptor >= 0 { return OpenDirectory(descriptor: descriptor, path: path) }
        guard isAbsent else { throw HostFile.systemFailure("reading \(path)") }
        return nil
    }

    /// Opens a directory below this one. Returns nil if a part of its path is missing or is not a directory.
    package func below(_ relative: String) throws -> OpenDirectory? {
        var current = self
        for name in Paths.components(of: relative) {
            let next = unsafe openat(
                current.descriptor,
                Self.text(name),
                O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC
            )
            guard next >= 0 else {
                guard Self.isAbsent else { throw current.failure("reading", name) }
                return nil
            }
            current = OpenDirectory(descriptor: next, path: "\(current.path)/\(name)")
        }
        return current
    }

    package func names() throws -> [String] {
        let own = try openEntry(".", O_RDONLY | O_DIRECTORY)
        guard let stream = unsafe fdopendir(own) else {
            close(own)
            throw failure("reading", "")
        }
        defer { unsafe closedir(stream) }
        var names: [String] = []
        while true {
            errno = 0
            guard let entry = unsafe readdir(stream) else { break }
            let start = unsafe UnsafeRawPointer(entry).advanced(by: Self.nameOffset)
            let length = unsafe strlen(start.assumingMemoryBound(to: CChar.self))
            let bytes: [UInt8] = unsafe Array(UnsafeRawBufferPointer(start: start, count: Int(length)))
            names.append(ListedPath.escape(bytes))
        }
        guard errno == 0 else { throw failure("reading", "") }
        return names.filter { $0 != "." && $0 != ".." }
    }

    package struct Entry {
        /// The entry, without the content of a file.
        package var file: ListedFile
        package var inode: UInt64
        /// The time of the last change to the inode, which no program can set, in seconds and nanoseconds.
        package var changed: (seconds: Int, nanoseconds: Int)
    }

    /// Describes an entry, or the directory itself for `.`. Returns nil if there is none.
    package func entry(_ name: String) throws -> Entry? {
        var status = stat()
        guard unsafe fstatat(descriptor, Self.text(name), &status, AT_SYMLINK_NOFOLLOW) == 0 else {
            guard Self.isAbsent else { throw failure("reading", name) }
            return nil
        }
        var file = ListedFile(.other, mode: 0)
        switch status.st_mode & S_IFMT {
        case S_IFREG:
            file = ListedFile(.file, mode: Int(status.st_mode & 0o777))
            file.size = status.st_size
        case S_IFDIR: file = ListedFile(.directory, mode: Int(status.st_mode & 0o3777))
        case S_IFLNK:
            var target = [CChar](repeating: 0, count: 4096)
            let count = unsafe readlinkat(descriptor, Self.text(name), &target, 4096)
            guard count >= 0 else { throw failure("reading", name) }
            file = ListedFile(
                .link,
                mode: 0,
                content: ListedPath.escape(target[..<count].map { UInt8(truncatingIfNeeded: $0) })
            )
        default: break
        }
        file.modified = status.st_mtim.tv_sec
        file.user = Int(status.st_uid)
        file.group = Int(status.st_gid)
        return Entry(file: file, inode: UInt64(status.st_ino), changed: (status.st_ctim.tv_sec, status.st_ctim.tv_nsec))
    }

    /// Reads a regular file, and returns its entry with the content filled in.
    package func reading(_ file: ListedFile, named name: String) throws -> ListedFile {
        var file = file
        var hash = SHA256()
        var isFirst = true
        try forEachPiece(of: name) { piece in
            if isFirst, DatabaseFiles.hasSignature(piece) { file.isDatabase = true }
            isFirst = false
            hash.update(data: piece)
        }
        file.content = Planning.Digest.hex(hash.finalize())
        return file
    }

    private func forEachPiece(of name: String, size: Int = 64 << 10, _ body: (ArraySlice<UInt8>) throws -> Void) throws
    {
        let source = try openEntry(name, O_RDONLY)
        defer { close(source) }
        var buffer = [UInt8](repeating: 0, count: size)
        while true {
            let count = unsafe read(source, &buffer, size)
            guard count >= 0 else { throw failure("reading", name) }
            guard count > 0 else { return }
            try body(buffer[..<count])
        }
    }

    private func openEntry(_ name: String, _ flags: Int32) throws -> Int32 {
        let all: Int32 = flags | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC
        let opened = unsafe openat(descriptor, Self.text(name), all, 0o600)
        guard opened >= 0 else { throw failure("opening", name) }
        return opened
    }

    private static var isAbsent: Bool { errno == ENOENT || errno == ENOTDIR || errno == ELOOP }

    private static func text(_ name: String) -> [CChar] {
        ListedPath.bytes(of: name).map { CChar(truncatingIfNeeded: $0) } + [0]
    }

    private func failure(_ verb: String, _ name: String) -> Failure {
        HostFile.systemFailure("\(verb) \(path)/\(name)")
    }
}

/// Changes the directory. Each change is on the disk when it returns.
extension OpenDirectory {
    /// Removes a file, a link or an empty directory.
    func remove(_ name: String, isDirectory: Bool) throws {
        let flags: Int32 = isDirectory ? AT_REMOVEDIR : 0
        guard unsafe unlinkat(descriptor, Self.text(name), flags) == 0, fsync(descriptor) == 0 else {
            throw failure("removing", name)
        }
    }

    func setMode(_ mode: Int, of name: String) throws { try flush(name, mode: mode) }

    /// Writes a file or directory to the disk, after it has set the mode if one is given.
    func flush(_ name: String, mode: Int?) throws {
        let opened = try openEntry(name, O_RDONLY)
        defer { close(opened) }
        if let mode, fchmod(opened, mode_t(mode)) != 0 { throw failure("changing", name) }
        guard fsync(opened) == 0 else { throw failure("writing", name) }
    }

    /// Creates an entry under a temporary name and renames it, so that it appears whole, with its mode and owner.
    ///
    /// - Parameter source: the directory that has a file's content, and the file's name there.
    func put(_ file: ListedFile, named name: String, from source: (directory: OpenDirectory, name: String)?) throws {
        let temporary = Self.temporary
        removeTemporary()
        defer { removeTemporary() }
        switch file.kind {
        case .directory:
            guard unsafe mkdirat(descriptor, temporary, 0o700) == 0 else { throw failure("creating", name) }
        case .link:
            guard unsafe symlinkat(Self.text(file.content), descriptor, temporary) == 0 else {
                throw failure("creating", name)
            }
        case .file, .other:
            let target = try openEntry(temporary, O_WRONLY | O_CREAT | O_EXCL)
            defer { close(target) }
            // Each write to ceph-fuse is slow, whatever its size.
            let size: Int = file.size > 64 << 10 ? 1 << 20 : 64 << 10
            try source?.directory.forEachPiece(of: source?.name ?? "", size: size) { piece in
                var rest = Array(piece)
                while !rest.isEmpty {
                    let count = unsafe write(target, rest, rest.count)
                    guard count > 0 else { throw failure("writing", name) }
                    rest.removeFirst(count)
                }
            }
        }
        try setOwner(of: temporary, user: file.user, group: file.group)
        if file.kind != .link { try setMode(file.mode, of: temporary) }
        guard unsafe renameat(descriptor, temporary, descriptor, Self.text(name)) == 0, fsync(descriptor) == 0 else {
            throw failure("replacing", name)
        }
        if file.kind == .file { handOver(name) }
    }

    /// Opens a renamed file, which makes ceph-fuse release it. Other hosts would wait for it otherwise.
    func handOver(_ name: String) {
        if let opened = try? openEntry(name, O_RDONLY) { close(opened) }
    }

    private func removeTemporary() {
        if unsafe unlinkat(descriptor, Self.temporary, 0) != 0 {
            _ = unsafe unlinkat(descriptor, Self.temporary, AT_REMOVEDIR)
        }
    }

    /// Reads a short extended attribute of the directory. It is empty if there is none.
    func attribute(_ name: String) throws -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 1024)
        let count = unsafe fgetxattr(descriptor, name, &bytes, 1024)
        guard count >= 0 || errno == ENODATA || errno == ERANGE else { throw failure("reading \(name) of", "") }
        return Array(bytes[..<max(0, count)])
    }

    func setAttribute(_ name: String, to bytes: [UInt8]) throws {
        guard unsafe fsetxattr(descriptor, name, bytes, bytes.count, 0) == 0, fsync(descriptor) == 0 else {
            throw failure("setting \(name) of", "")
        }
    }
}

/// Changes the directory without waiting for the disk, for work on many files.
extension OpenDirectory {
    func setOwner(of name: String, user: Int, group: Int) throws {
        let uid = uid_t(truncatingIfNeeded: user)
        let gid = gid_t(truncatingIfNeeded: group)
        guard unsafe fchownat(descriptor, Self.text(name), uid, gid, AT_SYMLINK_NOFOLLOW) == 0 else {
            throw failure("changing the owner of", name)
        }
    }

    /// Renames an entry into a directory of the same file system, and replaces a file or link of that name.
    func move(_ name: String, to other: OpenDirectory, named new: String) throws {
        guard unsafe renameat(descriptor, Self.text(name), other.descriptor, Self.text(new)) == 0 else {
            throw other.failure("replacing", new)
        }
    }
}
