import Estate

extension CaddyConfiguration {
    /// Returns the names for which Caddy must not order a certificate, including those that a loaded wildcard covers.
    static func unmanagedNames(_ table: RoutingTable, _ wayIn: IngressSettings, _ certificates: EdgeCertificates)
        -> [String]
    {
        let withRules: [String] = table.rules.routes.keys.map { RouteKey($0).name }
        var names: Set<String> = wayIn.names(with: table).union(withRules).filter(wayIn.isUnmanaged)
        for pair in certificates.pairs where pair.names.contains(where: wayIn.isUnmanaged) {
            names.formUnion(pair.names)
        }
        return wayIn.internalNames + names.subtracting(wayIn.internalNames).sorted()
    }

    /// Caddy's `tls` app: the certificates to serve, and the ACME settings on the host that obtains them.
    struct TLS: Encodable {
        struct Certificates: Encodable {
            enum CodingKeys: String, CodingKey { case pairs = "load_pem" }
            var pairs: [Pair]
        }

        struct Pair: Encodable {
            var certificate: String
            var key: String
        }

        struct Automation: Encodable { var policies: [Policy] }

        /// A TLS automation policy. It lists no subjects, because this Caddy version fails to match them when a
        /// challenge request includes a port.
        struct Policy: Encodable { var issuers: [Issuer] }

        struct Issuer: Encodable {
            struct Challenges: Encodable {
                enum CodingKeys: String, CodingKey { case alpn = "tls-alpn" }
                struct ALPN: Encodable { var disabled = true }
                /// Disables the TLS-ALPN challenge. The certificate authority may contact any host, and only HTTP
                /// challenges can be forwarded.
                var alpn = ALPN()
            }
            enum CodingKeys: String, CodingKey {
                case ca, challenges, email, module
                case roots = "trusted_roots_pem_files"
            }
            var module = "acme"
            var ca: String
            var challenges = Challenges()
            var email: String?
            var roots: [String]?
        }

        var automation: Automation?
        var certificates: Certificates?

        init(_ wayIn: IngressSettings, _ loaded: EdgeCertificates) {
            if let acme = wayIn.acme, loaded.source == .here {
                let roots = acme.root.map { [$0] }
                automation = Automation(
                    policies: [
                        Policy(issuers: [
                            Issuer(ca: acme.directory, email: acme.email.isEmpty ? nil : acme.email, roots: roots)
                        ])
                    ]
                )
            }
            // On the host that obtains ACME certificates, Caddy loads those that it manages from its own storage.
            let pairs = loaded.pairs.filter { loaded.source != .here || $0.names.contains(where: wayIn.isUnmanaged) }
            if !pairs.isEmpty {
                certificates = Certificates(pairs: pairs.map { Pair(certificate: $0.chain, key: $0.key.reveal()) })
            }
        }
    }
}
