package import Systems

package enum EdgeAPI {
    package static let host = AgentRoute<NoContent, EdgeStatus>(.get, "/v1/edge")
    package static let estate = AgentRoute<NoContent, [EdgeStatus]>(.get, "/v1/estate/edge")
    /// With `check=true`, the agent also tries each upstream.
    package static let routes = AgentRoute<NoContent, [RouteStatus]>(.get, "/v1/routes")
    /// With `local=true`, only a manager responds.
    package static let table = AgentRoute<NoContent, RoutingTable>(.get, "/v1/table")
    /// The number of server errors of the comma-separated `routes` in the last `seconds`.
    package static let serverErrors = AgentRoute<NoContent, UInt32>(.get, "/v1/edge/errors")
    package static let certificates = AgentRoute<NoContent, [CertificateSummary]>(.get, "/v1/certificates")
    package static let certificate = AgentRoute<NoContent, SharedCertificate>(.get, "/v1/certificates/:name")
}

/// A certificate's name and end, as agents tell each other.
package struct CertificateSummary: Codable, Sendable {
    package var name: String
    package var until: Int

    package init(name: String, until: Int) {
        self.name = name
        self.until = until
    }
}

/// A certificate as agents hand it on; its key goes to agents alone.
package struct SharedCertificate: Codable, Sendable {
    package var name: String
    package var chain: String
    package var key: String
    /// What Caddy notes of where it comes from; without it, it would order again.
    package var origin: String
    /// Seconds since 1970.
    package var until: Int

    package init(name: String, chain: String, key: String, origin: String, until: Int) {
        self.name = name
        self.chain = chain
        self.key = key
        self.origin = origin
        self.until = until
    }
}
