package import Estate

/// The ingress settings in the agent's configuration, which describe how outside requests reach Caddy.
package struct IngressSettings: Sendable, Equatable, Codable {
    package struct ACME: Sendable, Equatable, Codable {
        /// The ACME account's contact address, or an empty string if there is none.
        package var email: String
        package var directory: String
        /// The path of a private ACME server's root certificate, or nil for a public server.
        package var root: String?
        package var dns: DNSChallenge?
    }

    /// Whether this host receives requests through a Cloudflare Tunnel connector.
    package var hasTunnel: Bool
    /// The host names that require a Cloudflare Access login, and therefore accept requests only through the tunnel.
    package var protectedNames: [String]
    package var acme: ACME?
    /// The public addresses to which host names with ACME certificates should resolve.
    package var addresses: [String]?
    package var internalNames: [String]
    /// The private network, from which applications' metrics may be read.
    package var inside: String?
    /// The host name of Trivet's web console.
    package var consoleName: String?
    /// The administrators' address ranges, which pass a maintenance page.
    package var admin: [String]?

    package init(
        hasTunnel: Bool = false,
        protectedNames: [String] = [],
        acme: ACME? = nil,
        addresses: [String]? = nil,
        internalNames: [String] = [],
        inside: String? = nil,
        consoleName: String? = nil
    ) {
        self.hasTunnel = hasTunnel
        self.protectedNames = protectedNames
        self.acme = acme
        self.addresses = addresses
        self.internalNames = internalNames
        self.inside = inside
        self.consoleName = consoleName
    }

    init(_ estate: Estate) {
        let edge = estate.edge
        self.init(
            // Treat a tunnel without DNS zones as absent: it is being removed, so agents must not restart cloudflared.
            hasTunnel: edge.cloudflare?.zones.isEmpty == false,
            protectedNames: edge.cloudflare?.protected.map(\.hostName) ?? [],
            acme: edge.acme.map {
                ACME(
                    email: $0.email ?? "",
                    directory: $0.directory,
                    root: $0.root == nil ? nil : EdgeSystem.authorityRoot,
                    dns: $0.dns
                )
            },
            addresses: edge.acme == nil ? nil : estate.publicAddresses,
            internalNames: edge.internalNames,
            inside: estate.network.privateRange?.description,
            consoleName: estate.consoleName
        )
        admin = estate.network.adminRanges.isEmpty ? nil : estate.network.adminRanges
    }

    /// Returns the error message and remedy for a host name without a DNS record.
    package static func missingRecord(to addresses: [String]) -> String {
        let places = addresses.isEmpty ? "the hosts' public addresses" : addresses.joined(separator: ", ")
        return "the name does not resolve in DNS: create an A record that points to \(places)"
    }

    /// Returns all host names that Caddy serves: the routes and the console.
    package func names(with table: RoutingTable?) -> Set<String> {
        Set((table?.keys.map(\.name) ?? []) + [consoleName].compactMap(\.self))
    }

    package var isSecure: Bool { acme != nil || !internalNames.isEmpty }
    /// Whether Caddy is reachable from the Internet.
    package var isPublic: Bool { hasTunnel || acme != nil }
}

/// The certificates that Caddy serves on one host.
package struct EdgeCertificates: Sendable, Equatable {
    package struct Pair: Sendable, Equatable {
        package var names: [String]
        /// The certificate and its intermediates, in PEM format.
        package var chain: String
        package var key: Secret
        /// The expiry time, in seconds since 1970.
        package var until: Int

        package init(names: [String], chain: String, key: Secret, until: Int) {
            self.names = names
            self.chain = chain
            self.key = key
            self.until = until
        }
    }

    package enum Source: Sendable, Equatable {
        /// Caddy on this host obtains and renews the certificates.
        case here
        /// The host at this address obtains the certificates, and ACME challenges are forwarded to it.
        case host(String)
    }

    package var pairs: [Pair]
    /// The host that obtains the ACME certificates, or nil if ACME is not used.
    package var source: Source?

    package init(pairs: [Pair] = [], source: Source? = nil) {
        self.pairs = pairs
        self.source = source
    }

    package var names: Set<String> { Set(pairs.flatMap(\.names)) }

    /// Returns only the certificates of these names, so that a route and its certificate leave Caddy in one reload.
    package func limited(to served: Set<String>) -> EdgeCertificates {
        var limited = self
        for index in pairs.indices { limited.pairs[index].names.removeAll { !served.contains($0) } }
        limited.pairs.removeAll(where: \.names.isEmpty)
        return limited
    }
}
