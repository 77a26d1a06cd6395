package import EngineTypes
package import Systems

package enum FenceAPI {
    package static let neighbourhood = AgentRoute<NoContent, Neighbourhood>(.get, "/v1/neighbourhood")
    /// The same without the Swarm's view, so it responds even while Docker waits for a leader.
    package static let silentHosts = AgentRoute<NoContent, Neighbourhood>(.get, "/v1/silent")
    /// One line every second. A line that is not empty tells what has changed on the host.
    package static let heartbeats = AgentRoute<NoContent, JSONLines<JSONValue>>(.get, "/v1/signs")
    package static let isolation = AgentRoute<IsolationNotice, [String]>(.post, "/v1/isolation", bodyLimit: 1 << 12)
    package static let yield = AgentRoute<YieldRequest, YieldResponse>(.post, "/v1/volumes/yield")
}

/// A host sends this before it leaves the private network, because it cannot reach `unseen`.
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
    package var answer: Handover.Answer
    /// The same, as agents of format 1 read it.
    package var word: Handover.Answer?

    package init(answer: Handover.Answer) {
        self.answer = answer
        word = answer
    }
}
