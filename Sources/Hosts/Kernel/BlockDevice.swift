import Glibc

/// A disk, as far as it answers.
package struct BlockDevice: Sendable {
    /// The same for each path that leads to it.
    package var number: String
    /// A disk that has failed may have no size any more.
    package var bytes = 0
    /// Its first 60 bytes; nil when they cannot be read.
    package var head: String?

    /// Nil when the path leads to no disk.
    package init?(_ path: String) {
        var facts = stat()
        guard unsafe stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFBLK else { return nil }
        number = String(facts.st_rdev, radix: 16)
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        var start = [UInt8](repeating: 0, count: 60)
        if unsafe read(descriptor, &start, 60) >= 0 { head = String(decoding: start, as: UTF8.self) }
        bytes = max(0, Int(lseek(descriptor, 0, SEEK_END)))
    }
}
