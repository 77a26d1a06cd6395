package import Planning
package import Systems

/// The routes for rebalancing tasks across hosts. Clients send these requests to the agent on the Swarm leader.
package enum BalanceAPI {
    package static let plan = AgentRoute<NoContent, Balance.Plan>(.get, "/v1/balance")
    /// Moves one task. The response lists the errors, and is empty on success.
    package static let move = AgentRoute<Balance.Move, [Failure]>(.post, "/v1/balance/moves", bodyLimit: 1 << 12)
}
