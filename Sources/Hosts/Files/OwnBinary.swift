import Crypto
import FoundationEssentials
import Planning

/// The running Trivet executable, which is also the file that is copied to hosts.
package enum OwnBinary {
    static let path = "/proc/self/exe"
    /// The executable's path for use by other programs. If the file was replaced after launch, this is the new file.
    package static var real: String {
        place.hasSuffix(" (deleted)") ? String(place.dropLast(10)) : place
    }

    /// The target of `/proc/self/exe`. The kernel appends ` (deleted)` if the file has been replaced.
    static var place: String { (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) ?? path }

    /// The executable's SHA-256 in hex. It is cached by size and modification time, because hashing would slow down
    /// every plan.
    static func digest() throws -> String {
        let file = place
        // If the executable was replaced after launch, skip the cache, whose key would describe the new file.
        guard let all = try? FileManager.default.attributesOfItem(atPath: file) else {
            return Digest.hex(SHA256.hash(data: try content()))
        }
        let time = (all[.modificationDate] as? Date)?.timeIntervalSince1970 ?? 0
        let key = "\(file) \(all[.size] ?? 0) \(time)"
        let home = ProcessInfo.processInfo.environment["HOME"] ?? "/root"
        let note = "\(home)/.cache/trivet/binary"
        let kept = (HostFile.text(note) ?? "").split(separator: "\n").map(String.init)
        if kept.count == 2, kept[0] == key { return kept[1] }
        let digest = Digest.hex(SHA256.hash(data: try content()))
        // Ignore write errors, because a missing cache only costs time.
        try? HostFile.makeDirectory(HostFile.parent(of: note))
        try? Data("\(key)\n\(digest)\n".utf8).write(to: URL(filePath: note))
        return digest
    }

    static func content() throws -> [UInt8] {
        guard let content = HostFile.read(path) else {
            throw Failure(.failed, "reading the trivet program itself failed", next: "check that /proc is mounted")
        }
        return content
    }
}
