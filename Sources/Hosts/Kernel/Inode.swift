import Glibc

/// A file's kind, permissions, size and modification time. A symbolic link is described itself, and not followed.
///
/// Other modules use this type instead of `stat`. If a module also loads Foundation, the compiler may assign `stat` to
/// CoreFoundation, depending on the order of the imports, and then hides its members.
package struct Inode: Sendable {
    package enum Kind: Sendable {
        case file, directory, link, other
    }

    package let kind: Kind
    package let permissions: Int
    package let size: Int
    /// The modification time in seconds since 1970.
    package let modified: Int

    /// Returns nil if the path does not exist or cannot be reached.
    package init?(_ path: String) {
        var status = stat()
        guard unsafe lstat(path, &status) == 0 else { return nil }
        self.init(status)
    }

    package init?(descriptor: Int32) {
        var status = stat()
        guard unsafe fstat(descriptor, &status) == 0 else { return nil }
        self.init(status)
    }

    private init(_ status: stat) {
        kind =
            switch status.st_mode & S_IFMT {
            case S_IFREG: .file
            case S_IFDIR: .directory
            case S_IFLNK: .link
            default: .other
            }
        permissions = Int(status.st_mode & 0o7777)
        size = status.st_size
        modified = status.st_mtim.tv_sec
    }
}
