import Planning
import Platform
import Systems

/// The Debian releases that a lab can run.
package enum Release: String, Sendable, Codable, CaseIterable {
    case trixie, bookworm
}

/// Identifies the cached Debian root file system from which a lab's hosts start.
package struct BaseSystem: Sendable, Equatable, Codable {
    package enum Kind: String, Sendable, Codable {
        /// Debian as a hosting provider delivers it. Docker, Ceph and the other packages are downloaded but not
        /// installed.
        case plain
        /// Debian with Docker, Ceph and the other packages installed, and their services disabled.
        case prepared
    }
    package var release: Release
    package var kind: Kind

    package init(release: Release, kind: Kind) {
        self.release = release
        self.kind = kind
    }

    /// The packages that every base system has beyond Debian's essential ones. Debian's cloud image has them all.
    package static let included = ["systemd-sysv", "openssh-server", "iproute2", "sudo", "locales", "tzdata"]

    /// All packages that Trivet may install, so that `trivet apply` downloads nothing.
    package var packages: [String] { AllSystems.packages(for: release.rawValue, on: .own) }

    /// The name of the cache directory. It includes a hash of the build scripts and packages, so changes cause a
    /// rebuild.
    package var directory: String {
        let recipe = ([BaseScripts.plain, BaseScripts.prepared] + Self.included + packages).joined(separator: " ")
        return "\(release)-\(kind)-\(Self.digest(recipe))"
    }

    /// The name of the cache directory for this base system's virtual machine image.
    package var imageDirectory: String { "vm-\(directory)-\(Self.digest(BaseScripts.virtual))" }

    /// Returns a short FNV-1a hash for directory names. It is not cryptographically secure.
    static func digest(_ text: String) -> String {
        let hash = text.utf8.reduce(UInt64(0xcbf2_9ce4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
        return String(String(hash, radix: 16).prefix(10))
    }
}

extension BaseSystem: CustomStringConvertible {
    package var description: String { "\(release), \(kind)" }
}
