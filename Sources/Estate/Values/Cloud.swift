/// The cloud account in which `trivet apply` provisions servers.
package struct CloudSpec: Sendable, Equatable {
    package enum Provider: String, Sendable, CaseIterable { case hetzner }

    package var provider: Provider
    package var token: SecretReference
    /// The default server type, for hosts that do not set their own.
    package var type: String
    package var location: String
    /// The operating system image: `debian-13` or `debian-12`.
    package var image: String

    package var release: String { image == "debian-12" ? "bookworm" : "trixie" }
}

/// The settings of the cloud server that is provisioned for one host.
package struct ServerSpec: Sendable, Equatable, Codable {
    package var type: String?
    package var location: String?
    /// The size of each attached cloud volume, in gigabytes.
    package var volumes: [Int] = []

    /// Returns the stable symbolic link to a cloud volume's device. The real device name is unknown until the volume is
    /// provisioned.
    package static func disk(_ index: Int) -> String { "/dev/trivet/disk-\(index + 1)" }

    /// Returns a placeholder SSH target that never resolves, for a server whose address is not known yet.
    package static func nowhere(_ host: String) -> SSHTarget {
        .remote(user: "root", host: "\(host).invalid", port: nil)
    }
}
