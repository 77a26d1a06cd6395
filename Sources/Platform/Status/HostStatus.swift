package import EngineTypes
package import FoundationEssentials
package import Planning
package import RouterProtocol
package import Systems

/// A host's status as reported by its agent, or a placeholder if the agent does not respond.
package struct HostStatus: Sendable, Equatable, Codable {
    /// The host's Swarm membership, as reported by its own Docker daemon.
    package struct Swarm: Sendable, Equatable, Codable {
        package enum Role: String, Sendable, Codable {
            case manager, worker
            case outside
        }

        package var role: Role
        package var leader: Bool
        /// Whether the other managers can reach this manager. It is always true for a worker in the Swarm.
        package var reachable: Bool
        /// Docker's error message if the Swarm does not work, for example after losing quorum.
        package var problem: String?
        /// Whether Docker has timed out, which it does both on a busy host and without a leader.
        package var isSlow: Bool?
        /// All nodes of the Swarm. The list is empty on a worker, and without quorum.
        package var nodes: [Node]

        package init(
            role: Role,
            leader: Bool = false,
            reachable: Bool = true,
            problem: String? = nil,
            nodes: [Node] = []
        ) {
            self.role = role
            self.leader = leader
            self.reachable = reachable
            self.problem = problem
            self.nodes = nodes
        }
    }

    /// A Swarm node, as reported by a manager.
    package struct Node: Sendable, Equatable, Codable {
        package var id: String
        package var name: String
        package var address: String
        package var manager: Bool
        package var leader: Bool
        package var reachable: Bool
        package var state: Docker.NodeState
        package var availability: Docker.Availability
        /// Whether a reboot of the node is in progress, or nil if the agent does not report that.
        package var isRebooting: Bool?
        /// Whether the node's current reboot is part of a package upgrade.
        package var isUpgrading: Bool?

        package init(
            id: String,
            name: String,
            address: String,
            manager: Bool,
            leader: Bool,
            reachable: Bool,
            state: Docker.NodeState,
            availability: Docker.Availability,
            isRebooting: Bool? = nil,
            isUpgrading: Bool? = nil
        ) {
            self.id = id
            self.name = name
            self.address = address
            self.manager = manager
            self.leader = leader
            self.reachable = reachable
            self.state = state
            self.availability = availability
            self.isRebooting = isRebooting
            self.isUpgrading = isUpgrading
        }
    }

    package var name: String
    package var address: String
    package var answered: Bool
    /// The reason why the host did not respond, or a description of what is broken on it.
    package var problem: String?
    package var release: String?
    package var kernel: String?
    /// Seconds since boot.
    package var uptime: Int?
    /// Whether the host has booted so recently that its services may still be starting.
    package var hasJustBooted: Bool?
    /// Load averages of 1, 5 and 15 minutes.
    package var load: [Double] = []
    /// The used and total memory in bytes.
    package var memory: Amount?
    /// The bytes of memory that the host's Swarm tasks use, which other hosts need if it fails.
    package var taskMemory: Int?
    /// The number of processor cores.
    package var cores: Int?
    /// The used and total bytes of the root file system.
    package var disk: Amount?
    /// The usage of all disks that can fill up.
    package var space: SpaceStatus?
    /// The volumes that have reached their quota. Only the agent that measures volumes reports them.
    package var fullVolumes: [FullVolume]?
    /// The copies of stacks that run on the host, or nil if there are none.
    package var copies: [CopyStatus]?
    /// The host's problem when Docker times out. It says no more than a missing ``docker`` version does.
    package static let dockerIsSilent = "Docker does not respond"
    /// Docker's version, or nil if Docker does not respond.
    package var docker: String?
    package var containersRunning: Int?
    package var swarm: Swarm?
    /// The health report of each system on the host. A system without an entry is healthy.
    package var health: [SystemName: SystemHealth] = [:]
    /// The state of the host's CephFS mount, or nil if volumes are local directories.
    package var files: CephMountStatus?
    /// The state of the host's database member, or nil if it has none.
    package var database: HostDatabase?
    /// The SQL router's report of which database server receives writes, or nil if the router does not respond.
    package var router: RouterReport?
    /// The host's report about PostgreSQL, or nil if the estate does not use it.
    package var postgres: HostPostgres?
    /// The pending package updates, or nil if the agent has not checked yet.
    package var updates: PackageUpdates?
    /// The state of image updates, by service name. Only the agent on the Swarm leader reports it.
    package var images: [String: ServiceStatus.Images]?
    /// Whether backups and notifications are configured, or nil if the agent does not report that.
    package var safeguards: Safeguards?
    /// The state of the hosts' DNS records. Only the agent on the Swarm leader reports it.
    package var dns: DNSStatus?
    package var agent: String?
    /// The host's time when it responded.
    package var clock: Date?

    package init(
        name: String,
        address: String,
        answered: Bool,
        problem: String? = nil,
        docker: String? = nil,
        swarm: Swarm? = nil
    ) {
        self.name = name
        self.address = address
        self.answered = answered
        self.problem = problem
        self.docker = docker
        self.swarm = swarm
    }

    package static func silent(name: String, address: String, problem: String) -> HostStatus {
        HostStatus(name: name, address: address, answered: false, problem: problem)
    }
}
