/// The Swarm as it is to be.
package struct SwarmGoal: Sendable, Equatable, Codable {
    package struct Member: Sendable, Equatable, Codable {
        package var host: String
        package var address: String
        package var manager: Bool

        package init(host: String, address: String, manager: Bool) {
            self.host = host
            self.address = address
            self.manager = manager
        }
    }

    package var members: [Member]
    /// Seconds between two heartbeats of a node, ± 0.5; three missed ones and it is down. Docker's default is 5.
    /// With 2 a pause of 3 s may take a host down; with 3, one of 5 s.
    package var heartbeat: Int
    /// Ended tasks of a replica that are kept: after a failed version and its rollback its logs are still there.
    package var taskHistory: Int
    /// Where overlay networks get their ranges; fixed when the Swarm is made.
    package var addressPool: String

    package init(members: [Member], heartbeat: Int, taskHistory: Int = 5, addressPool: String = "10.201.0.0/16") {
        self.members = members
        self.heartbeat = heartbeat
        self.taskHistory = taskHistory
        self.addressPool = addressPool
    }
}
