package import Estate

/// Facts about a host, such as its Debian release and network interfaces. They are gathered when the session opens.
package struct Facts: Sendable, Equatable, Codable {
    package struct Interface: Sendable, Equatable, Codable {
        package var name: String
        /// IPv4 addresses without their prefix length.
        package var addresses: [String]
        /// The MTU in bytes, or nil if it is unknown.
        package var mtu: Int?

        package init(name: String, addresses: [String], mtu: Int? = nil) {
            self.name = name
            self.addresses = addresses
            self.mtu = mtu
        }
    }

    /// A tunnel interface. The firewall must also allow the outer packets that carry its traffic.
    package struct VPNInterface: Sendable, Equatable, Codable {
        package enum Access: Sendable, Equatable, Codable {
            /// WireGuard listens on this UDP port.
            case wireGuard(port: Int)
            /// The host opens the connection itself, so it needs no open port.
            case outgoing
            case unknown
        }

        package var name: String
        package var access: Access

        package init(name: String, access: Access) {
            self.name = name
            self.access = access
        }
    }

    /// The estate, host and peer names that the last `trivet apply` wrote into the agent's settings.
    package struct Identity: Sendable, Equatable, Codable {
        package struct Peer: Sendable, Equatable, Codable {
            package var name: String
            package var address: String
        }

        package var estate: String
        package var host: String
        package var address: String?
        package var peers: [Peer]

        package static let path = "/etc/trivet/agent.json"
    }

    package struct Record: Sendable, Hashable, Codable {
        package var system: SystemName
        package var resource: ResourceID

        package init(system: SystemName, resource: ResourceID) {
            self.system = system
            self.resource = resource
        }
    }

    /// The kernel's hostname. It identifies nothing, and only placement constraints refer to it.
    package var hostname: String
    /// The name of the host's time zone, or nil if it cannot be told.
    package var timeZone: String?
    /// The names in the agent's settings, or nil if the host has never had an agent.
    package var identity: Identity?
    /// The names of the Ceph monitors that have data on the host.
    package var cephMonitors: [String] = []
    /// Debian's code name, such as `trixie`.
    package var release: String
    /// Debian's name for the processor, such as `amd64`.
    package var architecture: String
    /// The version of the program that serves the session.
    package var trivetVersion = ""
    package var interfaces: [Interface]
    /// The names of the interfaces that have a default route.
    package var outward: [String]
    /// The address from which the operator is logged in by SSH, or nil at the host's own console.
    package var client: String?
    /// The interface through which the host reaches ``client``. It is looked up only on a host with a VPN.
    package var clientInterface: String?
    package var vpnInterfaces: [VPNInterface] = []
    /// The ports other than 22 on which the host's SSH server listens, sorted.
    package var otherSSHPorts: [Int] = []
    /// The resources that Trivet has created on the host.
    package var manifest: [Record]
    /// The host's total memory.
    package var memoryBytes: Int
    /// Whether the host's kernel has a CephFS client.
    package var kernelHasCeph: Bool
    /// Whether the host's kernel has WireGuard.
    package var kernelHasWireGuard = false
    /// Whether BPF programs can trace the return of functions in kernel modules.
    package var kernelAllowsTracing = false
    /// Whether the kernel runs AppArmor, and the host may load profiles.
    package var kernelHasAppArmor = false
    /// Whether `trivet move` keeps an SSH link from this host to a server that is being migrated.
    package var hasOldServerLink = false
    /// The address that the host advertises in its Swarm, or nil if it is in none.
    package var swarmAddress: String?
    /// Where the host keeps its volumes now, or nil if it has never been set up.
    package var storageEngine: StorageEngine?
    package var growth: GrowthRecord?
    /// The template from which cloud-init may rewrite `/etc/hosts` at each boot, or nil if the host has none.
    package var hostsTemplate: String?

    package init(
        hostname: String,
        release: String = "trixie",
        architecture: String = "amd64",
        interfaces: [Interface] = [],
        outward: [String] = [],
        client: String? = nil,
        manifest: [Record] = [],
        memoryBytes: Int = 0,
        kernelHasCeph: Bool = false
    ) {
        self.hostname = hostname
        self.release = release
        self.architecture = architecture
        self.interfaces = interfaces
        self.outward = outward
        self.client = client
        self.manifest = manifest
        self.memoryBytes = memoryBytes
        self.kernelHasCeph = kernelHasCeph
    }

    /// Whether the operator's connection comes from the host itself, through a tunnel or because the host is its own
    /// jump host.
    package var isClientTheHostItself: Bool {
        client.map { $0 == "::1" || $0.hasPrefix("127.") || interface(with: $0) != nil } ?? false
    }

    package var processor: Processor? { Processor(rawValue: architecture) }

    /// The ports that the firewall keeps open for SSH. Port 22 is always among them.
    package var sshPorts: [Int] { [22] + otherSSHPorts }

    package func interface(with address: String) -> String? {
        interfaces.first { $0.addresses.contains(address) }?.name
    }

    package func mtu(with address: String) -> Int? { interfaces.first { $0.addresses.contains(address) }?.mtu }
}
