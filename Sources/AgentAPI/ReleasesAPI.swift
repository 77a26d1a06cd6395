package import Planning
package import Systems

/// The releases of stacks. The agent on any Swarm manager begins one, and the leader's agent checks it.
package enum ReleasesAPI {
    /// Takes the restore point and records how the stack does now. The caller must hold the estate's lock.
    package static let announce = AgentRoute<ReleaseAnnouncement, ReleaseTerms>(.post, "/v1/stacks/releases")
    package static let report = AgentRoute<DeploymentReport, NoContent>(.post, "/v1/stacks/releases/deployed")
    package static let rollBack = AgentRoute<RollbackRequest, RollbackReply>(.post, "/v1/stacks/releases/rollback")
    /// Returns the history of the stack in the query parameter `stack`.
    package static let history = AgentRoute<NoContent, ReleaseHistory>(.get, "/v1/stacks/releases")
    /// Returns the latest release of each stack. With `local=true`, only the leader's agent responds.
    package static let progress = AgentRoute<NoContent, [ReleaseProgress]>(.get, "/v1/stacks/releases/latest")
    /// Requests the front pages of the stack in the query parameter `stack`, and describes those that fail.
    package static let failingPages = AgentRoute<NoContent, [String]>(.get, "/v1/stacks/failing-pages")

    /// Tells a peer that the history of the named stack has changed.
    package static let changed = AgentRoute<String, NoContent>(.post, "/v1/stacks/releases/changed", bodyLimit: 256)
    /// Tells whether a command holds the estate's lock on this host.
    package static let isLocked = AgentRoute<NoContent, Bool>(.get, "/v1/stacks/releases/lock")
    /// Undoes the edits of mounted directories on this host, and describes the volumes whose files are missing.
    package static let rollBackFiles = AgentRoute<FileRollback, [String]>(.post, "/v1/stacks/releases/files")
}
