package import EngineTypes
package import Systems

package enum FenceAPI {
    package static let neighbourhood = AgentRoute<NoContent, PeerReachability>(.get, "/v1/neighbourhood")
    /// Reports which peers are unresponsive. It does not query the Swarm, so it works even while Docker has no leader.
    package static let silentHosts = AgentRoute<NoContent, PeerReachability>(.get, "/v1/silent")
    /// Streams one heartbeat line per second. A non-empty line reports a change on the host.
    package static let heartbeats = AgentRoute<NoContent, JSONLines<JSONValue>>(.get, "/v1/signs")
    package static let isolation = AgentRoute<IsolationNotice, [String]>(.post, "/v1/isolation", bodyLimit: 1 << 12)
    package static let yield = AgentRoute<YieldRequest, YieldResponse>(.post, "/v1/volumes/yield")
}

/// A host's announcement that it is disconnecting from the private network, because it cannot reach the host `unseen`.
package struct IsolationNotice: Codable, Sendable {
    package var host: String
    package var unseen: String

    package init(host: String, unseen: String) {
        self.host = host
        self.unseen = unseen
    }
}

/// Asks a host to give up a volume's lock.
package struct YieldRequest: Codable, Sendable {
    package var volume: String

    package init(volume: String) {
        self.volume = volume
    }
}

package struct YieldResponse: Codable, Sendable {
    package var answer: Handover.ReleaseResult
    /// A copy of `answer` under the key that older agents (format 1) read.
    package var word: Handover.ReleaseResult?

    package init(answer: Handover.ReleaseResult) {
        self.answer = answer
        word = answer
    }
}
