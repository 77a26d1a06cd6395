import Platform
import Systems

/// The Debian releases that a lab can run.
package enum Release: String, Sendable, Codable, CaseIterable {
    case trixie, bookworm
}

/// What a lab's hosts start from.
package struct BaseSystem: Sendable, Equatable, Codable {
    package enum Kind: String, Sendable, Codable {
        /// As a hoster delivers a server; the engines' packages lie downloaded.
        case plain
        /// With the engines' packages installed, nothing enabled.
        case prepared
    }
    package var release: Release
    package var kind: Kind

    package init(release: Release, kind: Kind) {
        self.release = release
        self.kind = kind
    }

    /// What every host has from the beginning.
    package static let included = [
        "systemd-sysv", "openssh-server", "iproute2", "ca-certificates", "dbus", "iputils-ping", "kmod", "procps",
        "sudo",
    ]

    /// Those of all the systems that Trivet runs, so that applying an estate downloads nothing, and what tests ask with.
    package var packages: [String] { AllSystems.packages(for: release.rawValue) + ["curl"] }

    /// The tree's directory; another list of packages or another recipe makes another tree.
    package var directory: String {
        let recipe = ([BaseScripts.plain, BaseScripts.prepared] + Self.included + packages).joined(separator: " ")
        return "\(release)-\(kind)-\(Self.digest(recipe))"
    }

    /// The directory of the same system as an image for virtual machines.
    package var imageDirectory: String { "vm-\(directory)-\(Self.digest(BaseScripts.virtual))" }

    /// FNV-1a: a name for a directory, no more.
    static func digest(_ text: String) -> String {
        let hash = text.utf8.reduce(UInt64(0xcbf2_9ce4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
        return String(String(hash, radix: 16).prefix(10))
    }
}

extension BaseSystem: CustomStringConvertible {
    package var description: String { "\(release), \(kind)" }
}
