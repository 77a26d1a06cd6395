import FoundationEssentials
import Planning

/// The running Trivet executable.
package enum OwnBinary {
    static let path = "/proc/self/exe"
    /// The executable's path for use by other programs. If the file was replaced after launch, this is the new file.
    package static var real: String {
        place.hasSuffix(" (deleted)") ? String(place.dropLast(10)) : place
    }

    /// The target of `/proc/self/exe`. The kernel appends ` (deleted)` if the file has been replaced.
    static var place: String { (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) ?? path }

    static func content() throws -> [UInt8] {
        guard let content = HostFile.read(path) else {
            throw Failure(.failed, "reading the trivet program itself failed", next: "check that /proc is mounted")
        }
        return content
    }
}
