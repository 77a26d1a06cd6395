import CZlib
import Escaping
import FoundationEssentials
import Glibc
import Hosts
import Planning
import Systems

/// The files that hold a host's requests. Each file is a segment, and is named after the time of its first request in
/// milliseconds. The segment that is being written is plain text, and the others are compressed.
struct RequestArchive {
    var directory = RequestLog.archive
    var sizeLimit = 256 << 20

    /// Lists the segments, newest first.
    func segments() throws -> [Int] {
        let names = try FileManager.default.contentsOfDirectory(atPath: directory)
        let starts: [Int] = names.compactMap { Int($0.bytes(before: ".")) }
        return Set(starts).sorted(by: >)
    }

    /// Returns a segment's size in bytes, and a time in milliseconds by which its last request had been written.
    func facts(of segment: Int) -> (size: Int, end: Int)? {
        for path in [plain(segment), compressed(segment)] {
            guard let file = Inode(path) else { continue }
            return (size: file.size, end: (file.modified + 2) * 1000)
        }
        return nil
    }

    func append(_ lines: [UInt8], to segment: Int) throws {
        let path = plain(segment)
        let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw HostFile.systemFailure("opening \(path)") }
        defer { close(descriptor) }
        var rest = lines
        while !rest.isEmpty {
            let count = unsafe Glibc.write(descriptor, rest, rest.count)
            guard count > 0 else { throw HostFile.systemFailure("writing \(path)") }
            rest = Array(rest.dropFirst(count))
        }
    }

    /// Returns a segment's text, which is empty if the segment has expired. Returns nil if the file is damaged.
    func read(_ segment: Int) -> [UInt8]? {
        if let content = HostFile.read(plain(segment)) { return content }
        let descriptor = unsafe open(compressed(segment), O_RDONLY | O_CLOEXEC)
        if descriptor < 0, errno == ENOENT { return [] }
        guard let file = unsafe gzdopen(descriptor, "rb") else { return nil }
        var content: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 65536)
        var count: Int32 = 0
        repeat {
            content.append(contentsOf: chunk[..<Int(count)])
            count = unsafe gzread(file, &chunk, 65536)
        } while count > 0
        let status = unsafe gzclose(file)
        return count == 0 && status == Z_OK ? content : nil
    }

    /// Removes the segments that began before `expiry` or exceed the size limit, and compresses the others.
    func tidy(expiry: Int) throws {
        var total = 0
        for segment in try segments() {
            total += facts(of: segment)?.size ?? 0
            guard segment < expiry || total > sizeLimit else { continue }
            try HostFile.remove(compressed(segment))
            try HostFile.remove(plain(segment))
        }
        for segment in try segments() { try compress(segment) }
    }

    /// Compresses a plain segment. Readers prefer the plain file, so an interruption loses nothing.
    private func compress(_ segment: Int) throws {
        guard let content = HostFile.read(plain(segment)) else { return }
        let path = compressed(segment)
        let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw HostFile.systemFailure("opening \(path)") }
        defer { close(descriptor) }
        guard let file = unsafe gzdopen(dup(descriptor), "wb1") else { throw HostFile.systemFailure("opening \(path)") }
        let written = unsafe gzwrite(file, content, UInt32(clamping: content.count))
        let status = unsafe gzclose(file)
        guard Int(written) == content.count, status == Z_OK, fsync(descriptor) == 0 else {
            throw HostFile.systemFailure("writing \(path)")
        }
        try HostFile.remove(plain(segment))
    }

    private func plain(_ segment: Int) -> String { "\(directory)/\(segment).tsv" }
    private func compressed(_ segment: Int) -> String { plain(segment) + ".gz" }
}
