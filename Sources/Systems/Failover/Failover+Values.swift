package import EngineTypes

extension Failover {
    package enum Timeouts {
        /// The pause between two rounds while nothing happens. A change among the silent hosts starts a round at once.
        static let idlePause = Duration.seconds(5)
        /// The pause for `alertPeriod` after such a change.
        static let alertPause = Duration.seconds(1)
        static let alertPeriod = Duration.seconds(60)
        /// The pause for `votePeriod` while the other agents do not miss the host yet.
        static let votePause = Duration.milliseconds(50)
        static let votePeriod = Duration.seconds(2)
        /// Each manager waits this much longer than the one before it until it calls an election.
        static let electionStagger = Duration.milliseconds(1500)
        static let newLeader = Duration.seconds(4)
        /// A worker cannot see the election, and allows this much time for it.
        static let workerDelay = Duration.milliseconds(500)
        /// The time for the remaining nodes to register with a new leader.
        static let nodeRegistration = Duration.seconds(2)
        static let nodeList = Duration.seconds(1)
        /// The time for a mark to show in the reading of the Swarm, after which it is set again.
        static let markRetry = Duration.seconds(1)
        /// For this long after a host's return, the managers check that they still have a leader.
        static let returnPeriod = Duration.seconds(30)
        static let leaderAfterReturn = Duration.seconds(2)
        /// A host that was only frozen needs some seconds to find that Ceph has blocklisted it.
        static let unmarkDelay = Duration.seconds(4)
    }

    package struct Node: Sendable, Equatable {
        package var id: String
        package var name: String
        package var address: String
        package var isLeader = false
        package var isReachableManager = true
        package var state: Docker.NodeState = .ready
        package var availability: Docker.Availability = .active

        package init(
            id: String,
            name: String,
            address: String,
            isLeader: Bool = false,
            isReachableManager: Bool = true,
            state: Docker.NodeState = .ready,
            availability: Docker.Availability = .active
        ) {
            self.id = id
            self.name = name
            self.address = address
            self.isLeader = isLeader
            self.isReachableManager = isReachableManager
            self.state = state
            self.availability = availability
        }
    }

    /// What this agent knows at one moment, without asking anybody.
    package struct View: Sendable {
        /// The names of the hosts of which neither the agent nor the kernel answers.
        package var gone: Set<String> = []
        /// The addresses of the hosts whose agents do not answer.
        package var suspects: Set<String> = []
        /// The nodes at the last reading of the Swarm, by name. A worker has none.
        package var nodes: [Node] = []
        /// The IDs of the nodes that are marked as lost.
        package var marked: Set<String> = []
        /// The names of the hosts whose CephFS mount did not work at their last report.
        package var withoutFiles: Set<String> = []

        package init(
            gone: Set<String> = [],
            suspects: Set<String> = [],
            nodes: [Node] = [],
            marked: Set<String> = [],
            withoutFiles: Set<String> = []
        ) {
            self.gone = gone
            self.suspects = suspects
            self.nodes = nodes
            self.marked = marked
            self.withoutFiles = withoutFiles
        }
    }

    /// What a list of nodes must show to end a wait. Docker returns a list only while the Swarm has a leader.
    package enum NodeCondition: Sendable {
        case listed
        case hasLeader
        /// All hosts that answer have registered with the leader.
        case registered

        package func isMet(by nodes: [Node], suspects: Set<String>) -> Bool {
            switch self {
            case .listed: true
            case .hasLeader: nodes.contains(where: \.isLeader)
            case .registered: nodes.allSatisfy { $0.state != .unknown || suspects.contains($0.address) }
            }
        }
    }

    package enum Action: Sendable, Equatable {
        /// Wait for this long, or until the set of gone hosts changes.
        case watch(Duration)
        case sleep(Duration)
        /// Ask the agents that answer which hosts they miss. The result is ``Event/votes(_:)``.
        case askPeers
        /// The result is ``Event/nodes(_:)``.
        case awaitNodes(NodeCondition, within: Duration)
        case callElection
        case closeConnections(to: String)
        /// Set the label by which services leave these nodes.
        case mark(nodes: [String], host: String)
        case unmark(nodes: [String])
    }

    /// The result of the last action.
    package enum Event: Sendable {
        case done
        /// Nil stands for an agent that has not responded.
        case votes([Neighbourhood?])
        /// Nil when the condition was not met in time.
        case nodes([Node]?)
    }
}
