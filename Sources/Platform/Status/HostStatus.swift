package import EngineTypes
package import FoundationEssentials
package import Planning
package import RouterProtocol
package import Systems

/// What one host's agent says of its host, or what the others say of one that does not answer.
package struct HostStatus: Sendable, Equatable, Codable {
    /// How the host's Docker sees its place in the Swarm.
    package struct Swarm: Sendable, Equatable, Codable {
        package enum Role: String, Sendable, Codable {
            case manager, worker
            case outside
        }

        package var role: Role
        package var leader: Bool
        /// Managers reach this manager; always true for a worker that is part of the Swarm.
        package var reachable: Bool
        /// Docker's own words where the Swarm does not work, such as a lost quorum.
        package var problem: String?
        /// Empty on a worker, and where there is no quorum.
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

    /// A node as a manager sees it.
    package struct Node: Sendable, Equatable, Codable {
        package var id: String
        package var name: String
        package var address: String
        package var manager: Bool
        package var leader: Bool
        package var reachable: Bool
        package var state: Docker.NodeState
        package var availability: Docker.Availability
        /// Whether a reboot of it has begun and not ended; nil from an agent that does not look.
        package var isRebooting: Bool?
        /// Whether that reboot is part of an upgrade.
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
    /// Why it did not answer, or what of it does not work.
    package var problem: String?
    package var release: String?
    package var kernel: String?
    /// Seconds since boot.
    package var uptime: Int?
    /// Load averages of 1, 5 and 15 minutes.
    package var load: [Double]
    /// Bytes.
    package var memory: Amount?
    /// Bytes of the root file system.
    package var disk: Amount?
    /// All disks that may fill up.
    package var space: SpaceStatus?
    /// The volumes that have reached their quota. Only the agent that measures volumes reports them.
    package var fullVolumes: [FullVolume]?
    /// Nil when Docker does not answer.
    package var docker: String?
    package var containersRunning: Int?
    package var swarm: Swarm?
    /// What its systems say of themselves; one that says nothing is well.
    package var health: [SystemName: SystemHealth]
    /// Always set, because agents of format 1 require it. Some released agents leave it out.
    package var caddyAnswers: Bool?
    /// Its mount of the estate's files; nil where each host has a directory of its own.
    package var files: FilesStatus?
    /// Its member of the database; nil where it has none.
    package var database: HostDatabase?
    /// What its router says of the writer; nil where none answers.
    package var router: RouterReport?
    /// What Debian has newer; nil from an agent that has not asked yet.
    package var updates: PackageUpdates?
    /// By service; only the leader's agent tells of them.
    package var images: [String: ServiceStatus.Images]?
    package var agent: String?
    /// The host's clock when it answered.
    package var clock: Date?

    package init(
        name: String,
        address: String,
        answered: Bool,
        problem: String? = nil,
        release: String? = nil,
        kernel: String? = nil,
        uptime: Int? = nil,
        load: [Double] = [],
        memory: Amount? = nil,
        disk: Amount? = nil,
        docker: String? = nil,
        containersRunning: Int? = nil,
        swarm: Swarm? = nil,
        health: [SystemName: SystemHealth] = [:],
        files: FilesStatus? = nil,
        database: HostDatabase? = nil,
        router: RouterReport? = nil,
        updates: PackageUpdates? = nil,
        agent: String? = nil,
        clock: Date? = nil
    ) {
        self.name = name
        self.address = address
        self.answered = answered
        self.problem = problem
        self.release = release
        self.kernel = kernel
        self.uptime = uptime
        self.load = load
        self.memory = memory
        self.disk = disk
        self.docker = docker
        self.containersRunning = containersRunning
        self.swarm = swarm
        self.health = health
        caddyAnswers = answered
        self.files = files
        self.database = database
        self.router = router
        self.updates = updates
        self.agent = agent
        self.clock = clock
    }

    package static func silent(name: String, address: String, problem: String) -> HostStatus {
        HostStatus(name: name, address: address, answered: false, problem: problem)
    }
}
