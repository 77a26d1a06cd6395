/// The validated contents of one `trivet.yaml`: a set of servers and the applications that run on them.
package struct Estate: Sendable, Equatable {
    /// The estate's name, in lower-case letters, digits and dashes. It appears in Swarm labels, and in the names of the
    /// estate's certificate authority and test environment (`trivet lab`).
    package var name: String
    /// The hosts in file order. Without shared storage, the first host runs the registry.
    package var hosts: [Host]
    package var network: Network
    /// The storage settings, with the default engine filled in if the file sets none.
    package var storage: StorageSpec
    /// MariaDB's settings, or nil if the estate does not use it.
    package var database: DatabaseSpec?
    /// PostgreSQL's settings, or nil if the estate does not use it.
    package var postgres: PostgresSpec?
    /// The credentials for external image registries.
    package var registries: [RegistryLogin]
    /// The built-in image registry, or nil for `registry: off`.
    package var registry: OwnRegistry?
    /// The stacks, sorted by name.
    package var stacks: [StackSpec]
    package var edge: EdgeSpec
    /// The window in which hosts install Debian updates automatically, or nil if upgrades are manual.
    package var upgradeHosts: UpgradeWindow?
    /// The monitoring settings, or nil for `monitoring: off`.
    package var monitoring: MonitoringSpec?
    /// The backup settings, or nil if backups are not configured.
    package var backup: BackupSpec?
    /// Whether the estate file has `backup: off`.
    package var waivesBackups = false
    /// Whether the estate file has `notify: off`.
    package var waivesAlerts = false
    /// The host name at which every host serves the web console, or nil if they do not serve it.
    package var consoleName: String?
    /// The members of each group that a route's `login` can name.
    package var consoleGroups: [String: [String]] = [:]
    /// The scheduled jobs, sorted by name.
    package var jobs: [Job] = []
    /// The time zone of schedules, windows and quiet hours, or nil to follow the hosts' clocks.
    package var timezone: String?
    /// The delay in seconds before tasks move back to a host that has returned, or nil if rebalancing is off.
    package var rebalance: Int? = 600
    package var cloud: CloudSpec?
    /// A multiplier for the timeouts on all hosts and on the operator's machine, for estates with slow hosts.
    package var timeoutFactor = 1
    package var logs = LogSettings()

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
    package var hasUpdates: Bool { stacks.contains { $0.hasUpdates } }

    package func stack(named name: String) -> StackSpec? { stacks.first { $0.name == name } }
}

/// One server of the estate.
package struct Host: Sendable, Equatable, Codable {
    package var name: String
    package var ssh: SSHTarget
    /// The host's IPv4 address on the private network. It defaults to 127.0.0.1 in a single-host estate.
    package var address: String
    /// The addresses under `public`, or nil if the key is absent. Use ``Estate/publicAddresses(of:)``.
    var writtenPublicAddresses: [String]?
    /// The address in the provider's private network at which the host's WireGuard listens, or nil for its public one.
    package var endpoint: String?
    /// The paths that are dedicated to Ceph: block devices under `/dev`, and ``CephFile/path``.
    package var disks: [String]
    /// The size of the ``CephFile`` in bytes, or nil if `disks` lists none.
    package var fileBytes: Int?
    /// The labels of the host's Swarm node, for use in placement constraints.
    package var labels: [String: String]
    /// The cloud server settings, or nil if Trivet does not provision this host.
    package var server: ServerSpec?

    package init(name: String, ssh: SSHTarget, address: String, disks: [String] = [], labels: [String: String] = [:]) {
        self.labels = labels
        self.name = name
        self.ssh = ssh
        self.address = address
        self.disks = disks
    }

    /// The disks that are block devices.
    package var devices: [String] { disks.filter { $0 != CephFile.path } }
}

/// The estate's network addresses and firewall rules.
package struct Network: Sendable, Equatable {
    /// The clients that may reach SSH. With either value, SSH accepts only keys.
    package enum SSHAccess: String, Sendable, CaseIterable {
        case anywhere, admin
    }

    /// The value of `network.ssh`. If it is nil, the firewall admits SSH only from the addresses in ``admin``, and Trivet
    /// does not change the SSH server's settings.
    package var ssh: SSHAccess?
    /// The only outside ranges to which the stacks' containers may connect, or nil for all.
    package var egress: [AddressRange]?
    /// Whether containers may reach the provider's metadata service.
    package var allowsMetadata = false
    /// The private network that carries all traffic between hosts. It may be nil in a single-host estate.
    package var privateRange: AddressRange?
    /// Whether Trivet provides the private network, as a WireGuard ``Mesh``.
    package var isMesh = false
    /// The outside IPv4 addresses that may reach SSH.
    package var admin: [AddressRange]
    /// The outside IPv6 addresses that may reach SSH.
    package var adminIPv6: [IPv6Range]
    /// The ports that the firewall opens to external clients, in addition to those of the edge proxy.
    package var open: [OpenPorts]
    /// The VPN traffic that the firewall allows to the hosts. It is nil if `vpn` is not set, and empty if the VPNs need
    /// no open port.
    package var vpn: [VPNTraffic]?
    /// The address that every host has on its loopback interface. Containers use it to reach the database and the edge
    /// proxy.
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

/// The credentials for an image registry.
package struct RegistryLogin: Sendable, Equatable {
    package var server: String
    package var user: String
    package var password: SecretReference
    /// The paths below which images are the operator's own, or nil for the registry's default.
    package var namespaces: [String]?
}

/// The registry that Trivet runs for the estate.
package struct OwnRegistry: Sendable, Equatable {
    /// The registry's host name in image references. Hosts resolve it to the host that runs the registry.
    package var name: String
    package var port: Int
    /// The addresses, besides the hosts, that may push images. They can thereby replace the images that services run.
    package var builders: [AddressRange]
    /// Whether the estate's containers may push images.
    package var takesFromContainers: Bool
    /// The registry's CephFS quota in bytes, or nil for a default share of the capacity.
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

/// A stack's entry in the estate file. Its services are defined in its Compose file.
package struct StackSpec: Sendable, Equatable {
    package var name: String
    /// The Compose file, relative to the estate file.
    package var compose: String
    /// The files to merge over the Compose file, in order. If nil, a standard override file next to it is used if
    /// present.
    package var overrides: [String]?
    /// The only paths that the stack's Compose files may read, or nil if the estate file does not restrict them.
    package var reads: [String]?
    /// The stack's routes, sorted by host name and path.
    package var routes: [Route]
    /// The stack's private and public ports, sorted by number.
    package var relayedPorts: [RelayedPort] = []
    package var update: UpdatePolicy
    package var updateRule = UpdateRule()
    /// The SSH login of the server that the stack is being migrated from. If set, new services are created paused.
    package var from: String?
    /// Whether the stack is deployed without running its services and jobs.
    package var isPaused = false
    /// Whether strangers may use the stack's routes. If it is nil, only a new third-party application is closed.
    package var isPublished: Bool?
    /// The values for `${…}` in the Compose file, sorted by name. They override those in `.env`.
    package var environment: [EnvironmentValue]
    /// The volumes that have settings in the estate file, sorted by name. The Compose file may declare more.
    package var volumes: [VolumeSpec]
    /// The services' Prometheus endpoints, sorted by service.
    package var metrics: [ServiceMetrics]
    /// How services are dumped for backups, by service. Other services are recognised by their image.
    package var dumps: [String: DumpEngine] = [:]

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

/// The endpoint at which a service exposes Prometheus metrics.
package struct ServiceMetrics: Sendable, Equatable {
    package var service: String
    package var port: Int
    package var path = "/metrics"
}

/// Determines what Trivet does when an image tag points to a new image.
package enum UpdatePolicy: String, Sendable, Codable, CaseIterable {
    case auto, notify, off
    /// Trivet looks for no images, but deploys those that a caller with a deploy token names.
    case token
}

/// A variable for Compose interpolation, whose value is either plain text or a reference to a secret.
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
