package import Planning

package enum BackupsAPI {
    /// The query parameter without which an agent of `323c537a` leaves the `dump/…` items out.
    private static let withDumps = "dumps"
    package static let host = AgentRoute<NoContent, HostBackups>(.get, "/v1/backups").query(withDumps, true)
    package static let estate = AgentRoute<NoContent, EstateBackups>(.get, "/v1/estate/backups")
        .query(withDumps, true)
    package static let start = AgentRoute<BackupJob, BackupReply>(.post, "/v1/backups/start", bodyLimit: 1 << 16)
    /// Requests immediate backups of the given items, and a ``BackupRefresh``.
    package static let request = AgentRoute<[BackupItem], [HostBackups.BackupRequest]>(
        .post,
        "/v1/estate/backups/wishes"
    )
    /// Forwards pending backup requests to a peer, because any agent may become the next leader.
    package static let shareRequests = AgentRoute<[HostBackups.BackupRequest], NoContent>(.post, "/v1/backups/wishes")
    /// Asks a peer to remove the repository locks of its dead processes.
    package static let removeStaleLocks = AgentRoute<NoContent, NoContent>(.post, "/v1/backups/unlock")
}
