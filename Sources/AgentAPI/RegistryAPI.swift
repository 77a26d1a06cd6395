package import Planning
package import Systems

package enum RegistryAPI {
    package static let remove = AgentRoute<ImageRemoval, ImageRemovalOutcome>(.post, "/v1/registry/remove")
    /// How long a client waits for a removal, in seconds. The agent itself stops one that makes no progress.
    package static let removalTimeout: Double = 86_400
    /// Lists the work on this host that rules out a cleanup, after waiting a while for pushes and pulls to end.
    package static let activity = AgentRoute<NoContent, [String]>(.get, "/v1/registry/activity")
    /// Lists the images that services, updates and rollbacks need. Only a Swarm manager can respond.
    package static let uses = AgentRoute<NoContent, [ImageUse]>(.get, "/v1/registry/uses")
}

package enum ImageRemovalOutcome: Codable, Sendable {
    case done(RemovedImages)
    case failed(Failure)
}
