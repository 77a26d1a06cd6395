import Escaping
import FoundationEssentials
import Planning

extension AptSources {
    /// Returns the APT source lines for a Debian release, using this machine's mirrors.
    ///
    /// - Throws: ``Failure`` if this machine does not run Debian or has no Debian mirror configured.
    package static func ofThisMachine(for release: Release) throws -> [String] {
        let directory = "/etc/apt/sources.list.d"
        let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
        var sources = oneLine(text("/etc/apt/sources.list"))
        for name in names.sorted() {
            let content = text("\(directory)/\(name)")
            if name.hasSuffix(".sources") { sources += deb822(content) }
            if name.hasSuffix(".list") { sources += oneLine(content) }
        }
        let lines = lines(sources, machine: codename(text("/etc/os-release")), release: release)
        guard !lines.isEmpty else {
            throw Failure(
                .failed,
                "this machine's APT sources contain no Debian mirror to install \(release) from",
                next: "run the lab on Debian, and check /etc/apt/sources.list.d"
            )
        }
        return lines
    }

    private static func codename(_ release: String) -> String {
        let line = release.split(separator: "\n").first { $0.hasPrefix("VERSION_CODENAME=") }
        return line.map { String($0.dropFirst("VERSION_CODENAME=".count)).replacingBytes("\"", with: "") } ?? ""
    }

    private static func text(_ path: String) -> String {
        (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
    }
}
