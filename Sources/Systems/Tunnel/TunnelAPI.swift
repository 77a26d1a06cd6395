import SystemsCommon

/// The agent's API endpoints for tunnel status. They are declared in this module because ``TunnelStep`` calls one.
package enum TunnelAPI {
    package static let host = AgentRoute<NoContent, TunnelStatus>(.get, "/v1/tunnel")
    package static let estate = AgentRoute<NoContent, [TunnelStatus]>(.get, "/v1/estate/tunnel")
}
