/// All that one `trivet.yaml` describes, read and checked.
package struct Estate: Sendable, Equatable {
    /// Lower-case letters, digits and dashes; it names the Swarm's labels, the lab and the certificate authority.
    package var name: String
    /// In the order of the file: the first host keeps the registry where files are not shared.
    package var hosts: [Host]
    package var network: Network
    /// Its engine is settled, also where the file leaves it open.
    package var storage: StorageSpec
    /// Nil in an estate without databases.
    package var database: DatabaseSpec?
    /// Registries that need a login, by host name.
    package var registries: [RegistryLogin]
    /// The estate's own registry; nil when `registry: off`.
    package var registry: OwnRegistry?
    /// Sorted by name.
    package var stacks: [StackSpec]
    package var edge: EdgeSpec
    /// When hosts install Debian's updates by themselves; nil for when somebody says so.
    package var upgradeHosts: UpgradeWindow?
    /// Nil for `monitoring: off`.
    package var monitoring: MonitoringSpec?
    /// Nil where nothing is saved.
    package var backup: BackupSpec?
    /// The name at which every host serves the console; nil where none does.
    package var consoleName: String?
    /// Sorted by name.
    package var jobs: [Job] = []
    /// Seconds after a host's return at which tasks move back to it; nil for `off`.
    package var rebalance: Int? = 600
    package var cloud: CloudSpec?
    /// Stretches the timeouts on all hosts and on the operator's machine, for slow hosts.
    package var timeoutFactor = 1

    package init(
        name: String,
        hosts: [Host],
        network: Network = Network(),
        storage: StorageSpec? = nil,
        database: DatabaseSpec? = nil,
        registries: [RegistryLogin] = [],
        registry: OwnRegistry? = OwnRegistry(),
        stacks: [StackSpec] = [],
        edge: EdgeSpec = EdgeSpec(),
        upgradeHosts: UpgradeWindow? = nil,
        monitoring: MonitoringSpec? = nil,
        backup: BackupSpec? = nil,
        consoleName: String? = nil
    ) {
        self.name = name
        self.hosts = hosts
        self.network = network
        self.storage = storage ?? StorageSpec(engine: .usual(for: hosts))
        self.database = database
        self.registries = registries
        self.registry = registry
        self.stacks = stacks
        self.edge = edge
        self.upgradeHosts = upgradeHosts
        self.monitoring = monitoring
        self.backup = backup
        self.consoleName = consoleName
    }

    package func host(named name: String) -> Host? { hosts.first { $0.name == name } }
    package var hasUpdates: Bool { stacks.contains { $0.update != .off } }

    package func stack(named name: String) -> StackSpec? { stacks.first { $0.name == name } }
}

/// One server.
package struct Host: Sendable, Equatable, Codable {
    package var name: String
    package var ssh: SSHTarget
    /// Its IPv4 address on the private network; 127.0.0.1 for a single host that names none.
    package var address: String
    /// Devices that are wholly Trivet's, by absolute paths below `/dev`.
    package var disks: [String]
    /// Of its node in the Swarm, for constraints.
    package var labels: [String: String]
    /// Nil for a machine that Trivet does not order.
    package var server: ServerSpec?

    package init(name: String, ssh: SSHTarget, address: String, disks: [String] = [], labels: [String: String] = [:]) {
        self.labels = labels
        self.name = name
        self.ssh = ssh
        self.address = address
        self.disks = disks
    }
}

/// The addresses the estate lives on.
package struct Network: Sendable, Equatable {
    /// Where hosts talk to each other, and only there; nil on a single host.
    package var privateRange: AddressRange?
    /// The outside IPv4 addresses that may reach SSH.
    package var admin: [AddressRange]
    /// The outside IPv6 addresses that may reach SSH.
    package var adminIPv6: [IPv6Range]
    /// What the firewall lets visitors reach besides the edge.
    package var open: [OpenPorts]
    /// The traffic of VPNs that end on the hosts. It is nil if the file has no such key, and empty if the VPNs need no open port.
    package var vpn: [VPNTraffic]?
    /// The address that every host has on its loopback.
    package var service: String

    package init(
        privateRange: AddressRange? = nil,
        admin: [AddressRange] = [],
        adminIPv6: [IPv6Range] = [],
        open: [OpenPorts] = [],
        vpn: [VPNTraffic]? = nil,
        service: String = "10.77.255.1"
    ) {
        self.privateRange = privateRange
        self.admin = admin
        self.adminIPv6 = adminIPv6
        self.open = open
        self.vpn = vpn
        self.service = service
    }

    /// All ranges under `admin`, as text.
    package var adminRanges: [String] { admin.map(\.description) + adminIPv6.map(\.description) }

    package func isAdmin(_ address: String) -> Bool {
        admin.contains { $0.contains(address) } || adminIPv6.contains { $0.contains(address) }
    }
}

/// A login for a registry of images.
package struct RegistryLogin: Sendable, Equatable {
    package var server: String
    package var user: String
    package var password: SecretReference

    package init(server: String, user: String, password: SecretReference) {
        self.server = server
        self.user = user
        self.password = password
    }
}

/// The registry that Trivet runs for the estate.
package struct OwnRegistry: Sendable, Equatable {
    /// How images name it; hosts resolve it to its host.
    package var name: String
    package var port: Int
    /// Where images are built besides the hosts: who is there may push, and replace what runs.
    package var builders: [AddressRange]
    /// Whether the estate's containers are among them.
    package var takesFromContainers: Bool
    /// How much its files may take of CephFS, in bytes; nil for a share.
    package var quota: Int?

    package init(
        name: String = "registry.internal",
        port: Int = 5000,
        builders: [AddressRange] = [],
        takesFromContainers: Bool = false,
        quota: Int? = nil
    ) {
        self.name = name
        self.port = port
        self.builders = builders
        self.takesFromContainers = takesFromContainers
        self.quota = quota
    }

    /// The first part of an image's name, such as `registry.internal:5000`.
    package var server: String { "\(name):\(port)" }
}

/// What the estate says of one stack; the services stand in its Compose file.
package struct StackSpec: Sendable, Equatable {
    package var name: String
    /// The Compose file, relative to the estate file.
    package var compose: String
    /// Files that are merged into it, in this order; nil for the override file beside it, if there is one.
    package var overrides: [String]?
    /// The only files and directories that its Compose files may read; nil where the estate file does not restrict them.
    package var reads: [String]?
    /// Sorted by host name.
    package var routes: [Route]
    package var update: UpdatePolicy
    package var updateRule = UpdateRule()
    /// The login of the old server that it moves in from. Its services are made paused.
    package var from: String?
    /// Values for `${…}` in the Compose file, over its `.env`; sorted by name.
    package var environment: [EnvironmentValue]
    /// Sorted by name; a volume that only the Compose file names is not here.
    package var volumes: [VolumeSpec]
    /// Where services give their own numbers; sorted by service.
    package var metrics: [ServiceMetrics]

    package init(
        name: String,
        compose: String,
        overrides: [String]? = nil,
        routes: [Route] = [],
        update: UpdatePolicy = .off,
        environment: [EnvironmentValue] = [],
        volumes: [VolumeSpec] = [],
        metrics: [ServiceMetrics] = []
    ) {
        self.name = name
        self.compose = compose
        self.overrides = overrides
        self.routes = routes
        self.update = update
        self.environment = environment
        self.volumes = volumes
        self.metrics = metrics
    }
}

/// Where a service gives its own numbers to Prometheus.
package struct ServiceMetrics: Sendable, Equatable {
    package var service: String
    package var port: Int
    package var path: String

    package init(service: String, port: Int, path: String = "/metrics") {
        self.service = service
        self.port = port
        self.path = path
    }
}

/// What happens when an image's tag moves.
package enum UpdatePolicy: String, Sendable, Codable, CaseIterable {
    case auto, notify, off
}

/// A host name of the web that leads to a service of a stack.
package struct Route: Sendable, Equatable, Hashable, Codable {
    package var hostName: String
    package var service: String
    package var port: Int

    package init(hostName: String, service: String, port: Int) {
        self.hostName = hostName
        self.service = service
        self.port = port
    }
}

/// A variable for a Compose file: in the clear, or by the name of a secret.
package struct EnvironmentValue: Sendable, Equatable {
    package enum Value: Sendable, Equatable {
        case text(String)
        case secret(SecretReference)
    }
    package var name: String
    package var value: Value

    package init(name: String, value: Value) {
        self.name = name
        self.value = value
    }
}
