import SystemsCommon

/// The agent's routes for the tunnel. They are declared here because the cluster step calls one.
package enum TunnelAPI {
    package static let host = AgentRoute<NoContent, TunnelStatus>(.get, "/v1/tunnel")
    package static let estate = AgentRoute<NoContent, [TunnelStatus]>(.get, "/v1/estate/tunnel")
}
