package import Systems

package enum CopiesAPI {
    /// The copies on this host, and those that have ended since its boot.
    package static let host = AgentRoute<NoContent, [CopyStatus]>(.get, "/v1/copies")
    /// Checks a request and chooses the host. It changes nothing.
    package static let plan = AgentRoute<CopyRequest, CopyReply>(.post, "/v1/copies/plan", bodyLimit: 1 << 20)
    package static let start = AgentRoute<StackCopy, CopyReply>(.post, "/v1/copies/start", bodyLimit: 1 << 20)
    /// Ends the copies with these names, and responds once they are gone.
    package static let remove = AgentRoute<[String], CopyReply>(.post, "/v1/copies/remove")
    /// Asks a peer to rehearse the waiting update of the first of these units. It reads the image from the Swarm, not from the request.
    package static let trial = AgentRoute<[String], CopyReply>(.post, "/v1/copies/trial")
}
