import Crypto
import FoundationEssentials
package import Planning

/// The builds of Trivet that the operator's machine can send to hosts, one for each processor.
///
/// The running program serves hosts with its own processor. A release package installs the other build as
/// `lib/trivet/trivet-PROCESSOR`, next to the program's `bin` directory.
package struct HostPrograms: Sendable {
    package static let installed = HostPrograms(
        libraryDirectory: "\(HostFile.parent(of: HostFile.parent(of: OwnBinary.real)))/lib/trivet",
        cacheDirectory: "\(ProcessInfo.processInfo.environment["HOME"] ?? "/root")/.cache/trivet"
    )

    let libraryDirectory: String
    let cacheDirectory: String

    /// The processors for which a program is present.
    package var processors: [Processor] { Processor.allCases.filter { $0 == .own || HostFile.exists(path(for: $0)) } }

    /// Returns the processor of a host that has printed `machine` for `uname -m`.
    ///
    /// - Throws: ``Failure`` if no program for that host is present.
    func processor(ofMachine machine: String) throws(Failure) -> Processor {
        guard let processor = Processor(machine: machine) else {
            throw Failure(
                .refused,
                "the host's processor is \(machine), and Trivet runs only on amd64 and arm64",
                next: "use a server with a 64-bit x86 or ARM processor, and install 64-bit Debian on it"
            )
        }
        guard processors.contains(processor) else {
            throw Failure(
                .refused,
                "the host's processor is \(processor), and this installation of Trivet supports only \(Processor.own)",
                next: "install a release package, which supports both, or build one with `scripts/package --both`"
            )
        }
        return processor
    }

    /// Returns the program's SHA-256 in hex. It is cached by size and modification time, because hashing would slow
    /// down every plan.
    func digest(for processor: Processor) throws -> String {
        let file = processor == .own ? OwnBinary.place : path(for: processor)
        // If the executable was replaced after launch, skip the cache, whose key would describe the new file.
        guard let attributes = try? FileManager.default.attributesOfItem(atPath: file) else {
            return Digest.hex(SHA256.hash(data: try content(for: processor)))
        }
        let time = (attributes[.modificationDate] as? Date)?.timeIntervalSince1970 ?? 0
        let key = "\(file) \(attributes[.size] ?? 0) \(time)"
        let cache = "\(cacheDirectory)/binary-\(processor)"
        let cached = (HostFile.text(cache) ?? "").split(separator: "\n").map(String.init)
        if cached.count == 2, cached[0] == key { return cached[1] }
        let digest = Digest.hex(SHA256.hash(data: try content(for: processor)))
        // Ignore write errors, because a missing cache only costs time.
        try? HostFile.makeDirectory(cacheDirectory)
        try? Data("\(key)\n\(digest)\n".utf8).write(to: URL(filePath: cache))
        return digest
    }

    func content(for processor: Processor) throws -> [UInt8] {
        if processor == .own { return try OwnBinary.content() }
        guard let content = HostFile.read(path(for: processor)) else {
            throw Failure(.failed, "reading \(path(for: processor)) failed", next: "reinstall Trivet's package")
        }
        return content
    }

    private func path(for processor: Processor) -> String { "\(libraryDirectory)/trivet-\(processor)" }
}
