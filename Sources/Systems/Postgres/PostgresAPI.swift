/// The agent's routes for PostgreSQL.
package enum PostgresAPI {
    /// Hands the primary's role to a standby, if this host has it and is about to stop.
    package static let leave = AgentRoute<NoContent, NoContent>(.post, "/v1/postgres/leave")
}
