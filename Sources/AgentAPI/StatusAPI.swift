package import Platform
package import Systems

/// The status routes. Any agent can serve those below `/v1/estate` for the whole estate, by querying its peers.
package enum StatusAPI {
    package static let health = AgentRoute<NoContent, String>(.get, "/healthz")
    package static let metrics = AgentRoute<NoContent, String>(.get, "/metrics")
    package static let host = AgentRoute<NoContent, HostStatus>(.get, "/v1/status")
    /// Returns the status of the whole estate. A polling client passes `followed=true` to allow recently cached
    /// readings. With `pages=true`, the agent requests the routes' front pages. See also ``StatusSubject``.
    package static let estate = AgentRoute<NoContent, EstateStatus>(.get, "/v1/estate")
    /// Responds when something has changed in the Swarm, or after four seconds.
    package static let nextChange = AgentRoute<NoContent, NoContent>(.get, "/v1/estate/stir")
    package static let space = AgentRoute<NoContent, SpaceStatus>(.get, "/v1/space")
}
