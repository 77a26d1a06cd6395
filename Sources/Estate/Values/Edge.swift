/// The ingress settings, which determine how HTTP requests reach the estate.
package struct EdgeSpec: Sendable, Equatable {
    /// The port Caddy listens on, on every host.
    package var port: Int
    /// The settings for ingress through a Cloudflare Tunnel, which needs no open ports.
    package var cloudflare: CloudflareSpec?
    /// The settings for direct ingress on ports 80 and 443, with certificates obtained through ACME.
    package var acme: ACMESpec?
    /// The host names that are served only on the private network. See also ``privatelySignedNames``.
    package var internalNames: [String]
    /// The redirects and the routes to outside servers.
    var routes: [WrittenRoute] = []
    var pageFile: EdgeFile?
    /// The contents of `pageFile`, once the estate's files have been checked.
    var page: String?
    /// The certificates in each file that a route's `trust` names, once the estate's files have been checked.
    var trustedRoots: [String: [String]] = [:]

    package init(
        port: Int = 80,
        cloudflare: CloudflareSpec? = nil,
        acme: ACMESpec? = nil,
        internalNames: [String] = []
    ) {
        self.port = port
        self.cloudflare = cloudflare
        self.acme = acme
        self.internalNames = internalNames
    }

    /// The port on which hosts serve HTTPS, or nil if TLS is unused or terminated by Cloudflare.
    package var securePort: Int? { acme == nil && internalNames.isEmpty ? nil : 443 }
    /// Whether the hosts run a Cloudflare Tunnel. A tunnel without zones is being removed.
    package var hasTunnel: Bool { cloudflare?.zones.isEmpty == false }
}

/// The settings for obtaining certificates from an ACME server such as Let's Encrypt.
package struct ACMESpec: Sendable, Equatable {
    package static let letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

    /// The contact address of the ACME account, if any.
    package var email: String?
    /// The URL of the ACME directory.
    package var directory: String
    /// The path of a PEM root certificate for verifying the ACME server, relative to the estate file. If nil, the
    /// public roots are used.
    package var root: String?
    package var dns: DNSChallenge?
    /// Whether Trivet keeps the routes' DNS records at the provider of ``dns``.
    package var managesRecords = false

    package init(email: String? = nil, directory: String = letsEncrypt, root: String? = nil, dns: DNSChallenge? = nil) {
        self.dns = dns
        self.email = email
        self.directory = directory
        self.root = root
    }
}

/// The settings of a Cloudflare Tunnel with a connector on every host.
package struct CloudflareSpec: Sendable, Equatable {
    /// The Cloudflare account ID.
    package var account: String
    /// The domains whose DNS records Trivet manages, sorted by name.
    package var zones: [String]
    package var token: SecretReference
    /// Whether devices that run Cloudflare's client can reach the private network.
    package var network = false
    /// The routes that require a Cloudflare login, sorted by host name.
    package var protected: [ProtectedName] = []

    /// Returns the most specific zone that contains a host name, or nil if none does.
    package func zone(of name: String) -> String? {
        zones.filter { name == $0 || name.hasSuffix(".\($0)") }.max { $0.utf8.count < $1.utf8.count }
    }

    /// Returns the host names that are in one of the zones and therefore public, sorted by name.
    package func published(_ names: [String]) -> [String] { names.filter { zone(of: $0) != nil }.sorted() }
}

/// A route that only the listed users can access, after logging in at Cloudflare.
package struct ProtectedName: Sendable, Equatable {
    package var hostName: String
    /// The allowed email addresses. An entry such as `@weather.example` allows a whole domain.
    package var people: [String]
}

extension Route {
    /// Whether a name is `localhost` or a subdomain of it. Such names resolve to loopback (RFC 6761), and cannot have
    /// public DNS records or certificates.
    package static func isLocalhost(_ name: String) -> Bool {
        name.lowercased() == "localhost" || name.lowercased().hasSuffix(".localhost")
    }
}

extension Estate {
    /// The hosts' public IPv4 addresses. A host whose address is not known is omitted.
    package var publicAddresses: [String] {
        hosts.flatMap { publicAddresses(of: $0) }.filter { AddressRange.address($0) != nil }
    }

    /// Returns the addresses under a host's `public`, or else the address in its `ssh`.
    package func publicAddresses(of host: Host) -> [String] {
        if let written = host.writtenPublicAddresses { return written }
        guard case .remote(_, let place, _) = host.ssh else { return [] }
        if IPv6Range.isAddress(place) { return IPv6Range(place).map { [$0.description] } ?? [] }
        let isPrivate = network.privateRange?.contains(place) == true || place == host.endpoint
        return AddressRange.address(place) != nil && !isPrivate ? [place] : []
    }
}
