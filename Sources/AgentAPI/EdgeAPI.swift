package import Systems

package enum EdgeAPI {
    package static let host = AgentRoute<NoContent, EdgeStatus>(.get, "/v1/edge")
    package static let estate = AgentRoute<NoContent, [EdgeStatus]>(.get, "/v1/estate/edge")
    /// Lists the status of each route. With `check=true`, the agent also probes each upstream.
    package static let routes = AgentRoute<NoContent, [RouteStatus]>(.get, "/v1/routes")
    /// Returns the routing table. With `local=true`, the request succeeds only on a Swarm manager.
    package static let table = AgentRoute<NoContent, RoutingTable>(.get, "/v1/table")
    /// Counts recent server errors. The query takes comma-separated `routes` and a time window in `seconds`.
    package static let serverErrors = AgentRoute<NoContent, UInt32>(.get, "/v1/edge/errors")
    package static let certificates = AgentRoute<NoContent, [CertificateSummary]>(.get, "/v1/certificates")
    package static let certificate = AgentRoute<NoContent, SharedCertificate>(.get, "/v1/certificates/:name")
}

/// A certificate's name and expiry time, as exchanged between agents.
package struct CertificateSummary: Codable, Sendable {
    package var name: String
    package var until: Int

    package init(name: String, until: Int) {
        self.name = name
        self.until = until
    }
}

/// A certificate with its private key. It is only ever sent to other agents.
package struct SharedCertificate: Codable, Sendable {
    package var name: String
    package var chain: String
    package var key: String
    /// Caddy's metadata about the certificate's issuer. Without it, Caddy would request a new certificate.
    package var origin: String
    /// The expiry time, in seconds since 1970.
    package var until: Int

    package init(name: String, chain: String, key: String, origin: String, until: Int) {
        self.name = name
        self.chain = chain
        self.key = key
        self.origin = origin
        self.until = until
    }
}
