/// The state of an estate's unfinished growth. Each host that served before the growth keeps a copy.
package struct GrowthRecord: Sendable, Equatable, Codable {
    package enum Stage: String, Sendable, Codable {
        /// The only host is getting its address in the private network.
        case address
        /// The applications use the local volumes, while the cluster forms and Ceph gets a copy.
        case preparation
        /// The copy is complete, and the hosts are exchanging their local volumes for Ceph's.
        case exchange
        /// The applications may have written to Ceph, so the local volumes are outdated.
        case start
    }

    package static let path = "/var/lib/trivet/growth.json"

    /// Grows with each change. The copy with the highest number is the valid one.
    package var revision = 0
    package var stage: Stage
    /// The hosts that were in the Swarm before, in the order of the estate file.
    package var formerHosts: [String]
    /// The routes that were served before the outage. The value says whether the front page was seen to work.
    package var sites: [String: Bool] = [:]
    /// The services that had all their tasks before the outage.
    package var services: [String] = []

    package init(stage: Stage, formerHosts: [String]) {
        self.stage = stage
        self.formerHosts = formerHosts
    }
}
