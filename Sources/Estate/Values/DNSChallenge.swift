import Escaping

/// The settings for obtaining certificates with ACME's DNS-01 challenge.
package struct DNSChallenge: Sendable, Equatable, Codable {
    package enum Provider: String, Sendable, Codable, CaseIterable {
        case cloudflare, hetzner
    }

    /// The domains that exist only in private networks, so that no DNS provider can prove their ownership.
    private static let privateDomains = ["corp", "home", "home.arpa", "internal", "lan", "local", "localhost", "test"]

    package var provider: Provider
    /// The name of the secret that holds the provider's API token.
    package var secretName: String
    /// Whether names that could use the HTTP-01 challenge use DNS-01 too.
    package var isForAllNames = false
    /// The address of the DNS server that finds the zone's name servers, or nil for the host's resolver.
    package var resolver: String?

    /// Whether a name gets its certificate by DNS-01.
    package func applies(to name: String, isInternal: Bool) -> Bool {
        let isPrivate = !name.containsBytes(".") || Self.privateDomains.contains { name.hasByteSuffix("." + $0) }
        return !isPrivate && (isForAllNames || isInternal || RouteKey(name: name).isWildcard)
    }
}

extension EdgeSpec {
    /// The internal names whose certificate comes from the estate's certificate authority.
    package var privatelySignedNames: [String] {
        internalNames.filter { acme?.dns?.applies(to: $0, isInternal: true) != true }
    }
}
