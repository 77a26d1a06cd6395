import Escaping
import FoundationEssentials
import Glibc
import Hosts
import Systems

/// Reads Caddy's request log across rotations.
struct CaddyLogTail {
    struct Position: Codable {
        /// The first bytes of the file. They hold a time in nanoseconds, which identifies the file under any name.
        var file: [UInt8] = []
        var offset = 0
    }

    struct Batch {
        var lines: [RequestRecord.Bytes]
        var end: Position
        /// Whether Caddy removed a file before the recorder had finished it.
        var followsGap: Bool
        /// Whether more lines are known to wait.
        var hasMore: Bool
    }

    private final class OpenFile {
        private let descriptor: Int32

        init(_ path: String) { descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC) }
        deinit { if descriptor >= 0 { close(descriptor) } }

        /// The value for ``Position/file``. It is empty for a file that is empty or missing.
        var identity: [UInt8] { bytes(at: 0, limit: 25) }

        func bytes(at offset: Int, limit: Int) -> [UInt8] {
            let wanted: Int = min(limit, lseek(descriptor, 0, SEEK_END) - offset)
            guard wanted > 0 else { return [] }
            var content = [UInt8](repeating: 0, count: wanted)
            let count = unsafe pread(descriptor, &content, wanted, offset)
            content.removeLast(wanted - max(0, count))
            return content
        }
    }

    /// The size of a batch in bytes. It exceeds the longest line that Caddy's limit on headers allows.
    private static let batchSize = 1 << 20

    var path = RequestLog.caddyFile

    /// The paths of the rotated files, oldest first.
    var rotated: [String] {
        let directory = HostFile.parent(of: path)
        let prefix = "\(path.dropLast(4))-"
        let names: [String] = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
        let paths: [String] = names.sorted().map { "\(directory)/\($0)" }
        return paths.filter { $0.hasBytePrefix(prefix) }
    }

    /// Returns the start of the oldest file that Caddy has written to since a Unix time.
    func start(ofLinesSince time: Double) -> Position {
        let oldest: String = rotated.first { (FileStatus($0)?.modified ?? 0) >= time - 1 } ?? path
        return Position(file: OpenFile(oldest).identity)
    }

    /// Returns the next complete lines, or nil if there are none.
    func read(after position: Position) -> Batch? {
        let files = openFiles(for: position)
        let known = files.firstIndex { $0.identity == position.file }
        let followsGap = known == nil && files.count > RequestLog.rotatedFiles
        for index in files.indices.dropFirst(known ?? 0) {
            let offset = index == known ? position.offset : 0
            let bytes = files[index].bytes(at: offset, limit: Self.batchSize)
            guard let last = bytes.lastIndex(of: RequestRecord.newline) else { continue }
            let end = Position(file: files[index].identity, offset: offset + last + 1)
            let hasMore = bytes.count == Self.batchSize || index + 1 < files.count
            let lines: [RequestRecord.Bytes] = bytes[..<last].split(separator: RequestRecord.newline)
            return Batch(lines: lines, end: end, followsGap: followsGap, hasMore: hasMore)
        }
        return nil
    }

    private func openFiles(for position: Position) -> [OpenFile] {
        // Open the current file before listing the others, so that a rotation in between cannot hide a file.
        let current = OpenFile(path)
        let identity = current.identity
        if !identity.isEmpty, identity == position.file { return [current] }
        var files: [OpenFile] = rotated.map { OpenFile($0) }
        if !identity.isEmpty, !files.contains(where: { $0.identity == identity }) { files.append(current) }
        return files.filter { !$0.identity.isEmpty }
    }
}
