package import Planning
package import Systems

/// Clients send these to the agent of the Swarm's leader.
package enum BalanceAPI {
    package static let plan = AgentRoute<NoContent, Balance.Plan>(.get, "/v1/balance")
    /// The response is empty when the task has moved.
    package static let move = AgentRoute<Balance.Move, [Failure]>(.post, "/v1/balance/moves", bodyLimit: 1 << 12)
}
