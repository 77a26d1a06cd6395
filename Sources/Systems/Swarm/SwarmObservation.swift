import EngineTypes
package import Planning

/// The Swarm membership of a reachable host, as its Docker daemon reports it.
package enum HostSwarm: Sendable, Equatable {
    /// Docker is not responding or not installed. `hasState` is true if the host may still have Swarm state on disk.
    case noEngine(hasState: Bool)
    case inactive
    case member(SwarmMember)
    case broken(String)

    package var member: SwarmMember? {
        if case .member(let member) = self { member } else { nil }
    }

    /// Whether the host is a Swarm manager, or could be one whose Docker daemon is not responding.
    package var mayManage: Bool { member?.manager ?? (self == .noEngine(hasState: true)) }

    /// The membership to expect once Docker is running. A host without Swarm state will be inactive.
    package var onceRunning: HostSwarm { self == .noEngine(hasState: false) ? .inactive : self }
}

/// A host that is in a Swarm.
package struct SwarmMember: Sendable, Equatable {
    package var node: String
    /// The Swarm's cluster ID. Docker does not report it on workers.
    package var cluster: String?
    package var manager: Bool
    /// The Swarm's nodes, or nil on a worker or a manager without a quorum.
    package var nodes: [SwarmNode]?
    package var heartbeat = 2
    package var taskHistory = 5
    /// The address that the node advertises, or nil if Docker does not report one.
    package var address: String?
}

/// A node in a manager's list.
package struct SwarmNode: Sendable, Equatable {
    package var id: String
    /// See ``Docker/Node/name``.
    package var name: String
    package var manager: Bool
    package var leader = false
    package var ready = true
    /// Whether the node's availability is `drain`, so that it runs no tasks.
    package var isDrained = false
}

extension SwarmNode {
    init(_ node: Docker.Node) {
        self.init(
            id: node.id,
            name: node.name,
            manager: node.manager != nil,
            leader: node.manager?.leader == true,
            ready: node.isReady,
            isDrained: node.isDrained
        )
    }
}

/// Inspects a host's Swarm membership.
package enum SwarmObservation {
    /// A command that succeeds if the host has Swarm state on disk, whether or not Docker is running.
    private static let state = Command("test", ["-e", "/var/lib/docker/swarm/docker-state.json"])

    /// Asks Docker's API, because the `docker` command takes several times as long to start as the request takes.
    static func membership(of host: String, among hosts: any HostAccess) async -> HostSwarm {
        let info: Response? = try? await hosts.docker(on: host, within: 20).get("/info", query: [])
        if let membership = info?.membership { return membership }
        return .noEngine(hasState: (try? await hosts.run(state, on: host))?.succeeded ?? true)
    }

    /// The part of Docker's information that describes the Swarm.
    struct Response: Decodable, Sendable {
        fileprivate var Swarm: Info?

        /// The membership, or nil if Docker reports none.
        var membership: HostSwarm? { Swarm.flatMap(SwarmObservation.membership(in:)) }
    }

    private static func membership(in swarm: Info) -> HostSwarm? {
        switch swarm.LocalNodeState {
        case nil, .other(""): return nil
        case .inactive: return .inactive
        case .active: return .member(member(swarm))
        default: return .broken("\(swarm.LocalNodeState?.name ?? "unknown state") \(swarm.Error ?? "")")
        }
    }

    private static func member(_ swarm: Info) -> SwarmMember {
        let spec = swarm.Cluster?.Spec
        return SwarmMember(
            node: swarm.NodeID ?? "",
            cluster: swarm.Cluster?.ID.flatMap { $0.isEmpty ? nil : $0 },
            manager: swarm.ControlAvailable ?? false,
            nodes: nil,
            heartbeat: (spec?.Dispatcher?.HeartbeatPeriod ?? 0) / 1_000_000_000,
            taskHistory: spec?.Orchestration?.TaskHistoryRetentionLimit ?? 0,
            address: swarm.NodeAddr
        )
    }

    fileprivate struct Info: Decodable {
        struct ClusterInfo: Decodable {
            var ID: String?
            var Spec: ClusterSpec?
        }
        struct ClusterSpec: Decodable {
            var Dispatcher: DispatcherSpec?
            var Orchestration: OrchestrationSpec?
        }
        struct DispatcherSpec: Decodable { var HeartbeatPeriod: Int? }
        struct OrchestrationSpec: Decodable { var TaskHistoryRetentionLimit: Int? }
        var NodeID: String?
        var NodeAddr: String?
        var LocalNodeState: Docker.MembershipState?
        var ControlAvailable: Bool?
        var Error: String?
        var Cluster: ClusterInfo?
    }
}

extension SwarmObservation {
    /// Whether Docker rejected an update because of a concurrent change. Only the error text identifies this case.
    package static func hasChangedMeanwhile(_ result: CommandResult) -> Bool {
        !result.succeeded && result.errors.contains("update out of sequence")
    }
}
