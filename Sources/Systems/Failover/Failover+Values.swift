package import EngineTypes

extension Failover {
    package enum Timeouts {
        /// The normal pause between failover checks. A change in the set of unreachable hosts triggers a check
        /// immediately.
        static let idlePause = Duration.seconds(5)
        /// The shorter pause that applies for `alertPeriod` after the set of unreachable hosts has changed.
        static let alertPause = Duration.seconds(1)
        static let alertPeriod = Duration.seconds(60)
        /// The pause between polls of the other agents, for up to `votePeriod`, until they confirm that a host is down.
        static let votePause = Duration.milliseconds(50)
        static let votePeriod = Duration.seconds(2)
        /// The delay between successive Swarm managers' attempts to call an election.
        static let electionStagger = Duration.milliseconds(1500)
        static let newLeader = Duration.seconds(4)
        /// The time that a Swarm worker waits for the managers to elect a leader, since it cannot observe the election.
        static let workerDelay = Duration.milliseconds(500)
        /// The time for the remaining nodes to register with a new leader.
        static let nodeRegistration = Duration.seconds(2)
        static let nodeList = Duration.seconds(1)
        /// The time to wait for a node's `trivet.lost` label to appear in Swarm before setting it again.
        static let markRetry = Duration.seconds(1)
        /// For this long after a host's return, the managers check that they still have a leader.
        static let returnPeriod = Duration.seconds(30)
        static let leaderAfterReturn = Duration.seconds(2)
        /// After a partition in which no side had a majority, the former leader waits this long before each election.
        static let leaderAfterPartition = Duration.milliseconds(500)
        /// The delay before a recovered host may run tasks again. A frozen host needs some seconds to notice that Ceph
        /// has blocklisted it.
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

    /// A snapshot of this agent's cached knowledge of the cluster.
    package struct View: Sendable {
        /// The names of the hosts on which neither the agent nor the kernel responds.
        package var gone: Set<String> = []
        /// The addresses of the hosts whose agents do not respond.
        package var suspects: Set<String> = []
        /// The Swarm nodes as last listed, sorted by name. The list is empty on a worker.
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

    /// A condition on the Swarm's node list to wait for. Docker returns the list only while the Swarm has a leader.
    package enum NodeCondition: Sendable {
        case listed
        case hasLeader
        /// All reachable hosts have registered with the Swarm leader.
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
        /// Wait for this long, or until the set of unreachable hosts changes.
        case watch(Duration)
        case sleep(Duration)
        /// Query the reachable agents for the hosts that they cannot reach. The result is ``Event/votes(_:)``.
        case askPeers
        /// Wait until the node list meets the condition. The result is ``Event/nodes(_:)``.
        case awaitNodes(NodeCondition, within: Duration)
        case callElection
        case closeConnections(to: String)
        /// Label these nodes as lost, so that Swarm moves services off them.
        case mark(nodes: [String], host: String)
        case unmark(nodes: [String])
    }

    /// The result of the last action.
    package enum Event: Sendable {
        case done
        /// Each peer's view of the other hosts, or nil for a peer that has not responded.
        case votes([PeerReachability?])
        /// The node list, or nil if the awaited condition was not met in time.
        case nodes([Node]?)
    }
}
