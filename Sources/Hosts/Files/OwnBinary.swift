import FoundationEssentials
package import Planning

/// The running Trivet executable.
package enum OwnBinary {
    static let path = "/proc/self/exe"
    /// The executable's path for use by other programs. If the file was replaced after launch, this is the new file.
    package static var real: String {
        place.hasSuffix(" (deleted)") ? String(place.dropLast(10)) : place
    }

    /// The target of `/proc/self/exe`. The kernel appends ` (deleted)` if the file has been replaced.
    static var place: String { (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) ?? path }

    /// Refuses a program that loads Swift's libraries when it starts, because hosts do not have them.
    package static func requireStaticBuild() throws(Failure) {
        guard HostFile.text("/proc/self/maps")?.contains("/libswiftCore.so") == true else { return }
        throw Failure(
            .refused,
            "this program comes from a plain `swift build`, and needs Swift's libraries, which hosts do not have",
            next: "run `scripts/build --quick` for a lab or `scripts/build` for servers, and use its program"
        )
    }

    static func content() throws -> [UInt8] {
        guard let content = HostFile.read(path) else {
            throw Failure(.failed, "reading the trivet program itself failed", next: "check that /proc is mounted")
        }
        return content
    }
}
