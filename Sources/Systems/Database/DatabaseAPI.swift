import SystemsCommon

/// The agent's routes for MariaDB. They are declared here because the cluster step calls some of them.
package enum DatabaseAPI {
    package static let member = AgentRoute<NoContent, HostDatabase>(.get, "/v1/database/member")
    /// Requests a peer's vote for restarting the Galera cluster from the sender's data.
    package static let claim = AgentRoute<DatabaseVoteRequest, DatabaseVote>(.post, "/v1/database/claim")
    package static let recover = AgentRoute<DatabaseRecoveryRequest, DatabaseReply>(.post, "/v1/database/recover")
    /// Moves the writer role away from a member that is about to stop.
    package static let leave = AgentRoute<NoContent, DatabaseReply>(.post, "/v1/database/leave")
    package static let sessions = AgentRoute<NoContent, [DatabaseSession]>(.get, "/v1/database/sessions")
    package static let estateSessions = AgentRoute<NoContent, EstateSessions>(.get, "/v1/estate/database/sessions")
}
