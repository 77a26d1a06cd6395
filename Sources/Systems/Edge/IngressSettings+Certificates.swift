import Escaping
import Estate

/// Decides where each name's certificate comes from. See docs/internals/edge.md, "Certificates by DNS-01".
extension IngressSettings {
    /// Whether lego obtains a name's certificate by DNS-01.
    package func usesDNSChallenge(_ name: String) -> Bool {
        acme?.dns?.applies(to: name, isInternal: internalNames.contains(name)) == true
    }

    /// The internal names whose certificate comes from the estate's certificate authority.
    package var privatelySignedNames: [String] { internalNames.filter { !usesDNSChallenge($0) } }

    /// Whether Caddy must leave a name's certificate to the agent.
    func isUnmanaged(_ name: String) -> Bool {
        internalNames.contains(name) || RouteKey(name: name).isWildcard || usesDNSChallenge(name)
    }

    /// Whether Caddy or lego requests a certificate for a name.
    package func expectsACMECertificate(_ name: String) -> Bool {
        isUnmanaged(name) ? usesDNSChallenge(name) : !Route.isLocalhost(name)
    }

    /// Returns the names that lego must order, because their certificate is missing or due for renewal. A name that a
    /// wildcard covers is left out, which keeps it out of the public certificate logs.
    package func dueOrders(among names: Set<String>, stored: [String: CertificateLifetime], now: Int) -> [String] {
        let ordered = names.filter { usesDNSChallenge($0) && (wildcard(for: $0, among: names) ?? $0) == $0 }
        return ordered.filter { stored[$0]?.isDue(now: now) ?? true }.sorted()
    }

    /// Maps each stored certificate that is in use to the names that it serves, starting with its own. A name keeps
    /// its own certificate until a wildcard that covers it has arrived.
    package func servedNames(among names: Set<String>, stored: Set<String>) -> [String: [String]] {
        let available = names.intersection(stored)
        var served: [String: [String]] = [:]
        for name in names.sorted() where expectsACMECertificate(name) {
            let certificate = wildcard(for: name, among: available) ?? name
            if available.contains(certificate) { served[certificate, default: []].append(name) }
        }
        return served
    }

    private func wildcard(for name: String, among names: Set<String>) -> String? {
        let wildcard = "*." + (name.bytes(after: ".") ?? "")
        return names.contains(wildcard) && usesDNSChallenge(wildcard) ? wildcard : nil
    }
}
