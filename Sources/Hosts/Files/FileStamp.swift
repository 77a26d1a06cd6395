import Glibc

/// A file's inode, size and modification time. Comparing two stamps detects a change without reading the file.
package struct FileStamp: Sendable, Equatable {
    package let isSocket: Bool
    private let device: dev_t
    private let inode: ino_t
    private let size: off_t
    private let seconds: time_t
    private let nanoseconds: Int

    /// The modification time, in seconds since 1970.
    package var modified: Double { Double(seconds) + Double(nanoseconds) / 1e9 }

    /// Reads a file's inode, size and modification time. Returns nil if the path does not exist.
    package init?(_ path: String) {
        var facts = stat()
        guard unsafe lstat(path, &facts) == 0 else { return nil }
        isSocket = facts.st_mode & S_IFMT == S_IFSOCK
        device = facts.st_dev
        inode = facts.st_ino
        size = facts.st_size
        seconds = facts.st_mtim.tv_sec
        nanoseconds = facts.st_mtim.tv_nsec
    }
}
