/// An account at which `trivet apply` orders servers.
package struct CloudSpec: Sendable, Equatable {
    package enum Provider: String, Sendable, CaseIterable { case hetzner }

    package var provider: Provider
    package var token: SecretReference
    /// Of hosts that name no others.
    package var type: String
    package var location: String
    /// `debian-13` or `debian-12`.
    package var image: String

    package var release: String { image == "debian-12" ? "bookworm" : "trixie" }
}

/// What the estate says of a host's server at its cloud.
package struct ServerSpec: Sendable, Equatable, Codable {
    package var type: String?
    package var location: String?
    /// In gigabytes.
    package var volumes: [Int] = []

    /// The link on the host to a volume's device, whose own name is known only once it is ordered.
    package static func disk(_ index: Int) -> String { "/dev/trivet/disk-\(index + 1)" }

    /// Where SSH goes while the server's address is not known: no such name resolves.
    package static func nowhere(_ host: String) -> SSHTarget {
        .remote(user: "root", host: "\(host).invalid", port: nil)
    }
}
