import Escaping

/// Which host orders certificates: the first by name, unless it has been silent for long. Pure.
///
/// All hosts have all certificates, so a new one orders nothing that is still good.
/// See docs/internals/edge.md, "Certificates".
package struct CertificateOrders: Sendable, Equatable {
    /// A reboot is no reason.
    package static let patience = Duration.seconds(600)

    private var silentSince: [String: Duration] = [:]

    package init() {}

    /// - Parameter now: time since any fixed moment.
    package mutating func next(hosts: [String], silent: Set<String>, now: Duration) -> String? {
        silentSince = silentSince.filter { silent.contains($0.key) }
        for host in silent where silentSince[host] == nil { silentSince[host] = now }
        let sorted = hosts.sorted()
        return sorted.first { host in silentSince[host].map { now - $0 < Self.patience } ?? true } ?? sorted.first
    }
}

/// Which names the host that orders leads from HTTP to HTTPS. To tell Caddy so is to load it again, and that ends the orders that are
/// under way: it is told when all have come, or none has for a minute. Pure.
package struct SettledNames: Sendable, Equatable {
    private static let patience = Duration.seconds(60)

    private var told: Set<String>?
    private var had: Set<String> = []
    private var since = Duration.zero

    package init() {}

    /// - Parameters:
    ///   - have: names with a certificate.
    ///   - want: names that are to have one.
    ///   - now: time since any fixed moment.
    package mutating func next(have: Set<String>, want: Set<String>, now: Duration) -> Set<String> {
        if have != had {
            had = have
            since = now
        }
        if told == nil || have.isSuperset(of: want) || now - since >= Self.patience { told = have }
        return (told ?? []).intersection(have)
    }
}

extension WayIn.ACME {
    /// The directory below `certificates` in which Caddy keeps what this authority signed.
    package var storeName: String {
        let address = directory.splitBytes(at: "/", keepingEmpty: true).dropFirst(2)
        let parts = address.filter { !$0.isEmpty }.joined(separator: "-")
        return String(parts.lowercased().map { $0 == ":" ? "-" : $0 })
    }
}
