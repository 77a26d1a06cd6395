import Estate

/// The desired members and settings of the Swarm.
package struct SwarmGoal: Sendable, Equatable, Codable {
    package struct Member: Sendable, Equatable, Codable {
        package var host: String
        package var address: String
        package var manager: Bool
    }

    package var members: [Member]
    /// The node heartbeat period in seconds, with a jitter of ± 0.5. Docker's default is 5. Three missed heartbeats
    /// mark a node as down, which can happen after a stall of 3 s with a period of 2, or 5 s with a period of 3.
    package var heartbeat: Int
    /// The number of finished tasks to keep per replica, so that a failed version's logs survive its rollback.
    package var taskHistory = 5
    /// The address pool for overlay networks. It cannot change after the Swarm is created.
    package var addressPool: String = Network.dockerOverlays
    /// The hosts that join as drained nodes.
    package var drained: [String] = []
    /// Whether an earlier step gives a single host's Swarm its address in the private network.
    package var expectsNewAddress = false
}
