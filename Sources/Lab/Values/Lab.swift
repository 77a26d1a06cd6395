/// A group of test hosts inside this machine. Its state is stored in `lab.json`.
package struct Lab: Sendable, Equatable, Codable {
    package var name: LabName
    /// The lab's unique number, from which its subnets and interface names are derived.
    package var number: Int
    package var system: BaseSystem
    /// The directory of the base system that the lab was created from. The hosts' overlays depend on it, so it stays
    /// the same even when a newer base system exists.
    package var base: String
    /// The size of each host's spare disk, in the format of `truncate -s`.
    package var disk: String
    /// The host names in the estate's order. A host's position, starting at 1, is the last byte of its IP addresses.
    package var hosts: [String]
    /// The MTU of the private network in bytes, or nil for the default of 1500.
    package var mtu: Int?
    /// The hosts that are virtual machines, or nil when all are containers.
    package var virtualMachines: VirtualMachines?
    /// Whether the hosts lack the private network and the spare disk, as most rented servers do.
    package var isRented: Bool?

    package init(name: LabName, number: Int, system: BaseSystem, disk: String, hosts: [String], mtu: Int? = nil) {
        self.name = name
        self.number = number
        self.system = system
        base = system.directory
        self.disk = disk
        self.hosts = hosts
        self.mtu = mtu
    }

    package var network: LabNetwork { LabNetwork(number: number, mtu: mtu, isRented: isRented == true) }
    package var members: [LabHost] {
        hosts.enumerated().map { LabHost(name: $1, place: $0 + 1, network: network) }
    }

    package func isVirtual(_ host: LabHost) -> Bool { virtualMachines?.hosts.contains(host.name) ?? false }
    /// The directories of the base systems that this lab's hosts depend on.
    package var bases: [String] { [base] + [virtualMachines?.image].compactMap(\.self) }

    /// Additional settings for a host's chrony, if it needs any.
    ///
    /// A virtual machine boots with a clock that is up to a second off, which Ceph monitors report as skew. Without a
    /// time server, the hosts elect one of themselves as the time source. Containers cannot set their clock, so they
    /// get a lower stratum to win that election.
    package func clockSettings(of host: LabHost) -> String? {
        virtualMachines == nil || isVirtual(host) ? nil : "local stratum 8 orphan\n"
    }

    /// The default host names for a lab that is created without an estate.
    package static let defaultHostNames = ["kestrel", "merlin", "osprey", "heron", "plover"]
    package static let sizes = 1...5
}

/// A lab host, with its addresses and the names of its resources on this machine.
package struct LabHost: Sendable, Equatable {
    package let name: String
    package let place: Int
    package let network: LabNetwork

    package var privateAddress: String { network.privateAddress(place) }
    package var outsideAddress: String { network.outsideAddress(place) }
    package var delivery: Delivery { Delivery(place: place) }
    /// The host's SSH login, such as `root@198.18.1.1`.
    package var login: String { "\(delivery.user)@\(outsideAddress)" }
    /// The name of the host's network namespace, cgroup, and container or virtual machine.
    package var machine: String { "tl\(network.number)-\(name)" }
    /// Returns the name of the host's veth or TAP device on this machine. Linux allows at most 15 characters.
    package func cable(_ side: Side) -> String { "tl\(network.number)h\(place)-\(side.rawValue)" }
}
