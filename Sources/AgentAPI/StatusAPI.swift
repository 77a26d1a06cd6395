package import Platform
package import Systems

/// Any agent responds to the routes below `/v1/estate` for the whole estate, by asking its peers.
package enum StatusAPI {
    package static let health = AgentRoute<NoContent, String>(.get, "/healthz")
    package static let metrics = AgentRoute<NoContent, String>(.get, "/metrics")
    package static let host = AgentRoute<NoContent, HostStatus>(.get, "/v1/status")
    /// With `followed=true`, the agent may use recent readings for a client that asks again and again.
    package static let estate = AgentRoute<NoContent, EstateStatus>(.get, "/v1/estate")
    /// Responds when something has changed in the Swarm, or after four seconds.
    package static let nextChange = AgentRoute<NoContent, NoContent>(.get, "/v1/estate/stir")
    package static let space = AgentRoute<NoContent, SpaceStatus>(.get, "/v1/space")
}
