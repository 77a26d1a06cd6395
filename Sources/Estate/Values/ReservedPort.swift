/// A range of host ports that is reserved for a platform component, such as SSH, Swarm or Ceph.
struct ReservedPort: Sendable {
    var ports: ClosedRange<Int>
    var owner: String
    /// The protocols in Compose notation, such as `tcp` and `udp`.
    var transports: Set<String>

    init(_ ports: ClosedRange<Int>, _ owner: String, _ transports: Set<String> = ["tcp"]) {
        self.ports = ports
        self.owner = owner
        self.transports = transports
    }

    init(_ port: Int, _ owner: String, _ transports: Set<String> = ["tcp"]) {
        self.init(port...port, owner, transports)
    }
}

extension Estate {
    /// The ports that platform components use. Ports in the estate file and in Compose files are both checked against
    /// this list.
    var reservedPorts: [ReservedPort] {
        var all = [
            ReservedPort(22, "SSH"), ReservedPort(123, "NTP", ["udp"]),
            ReservedPort(2377, "Docker Swarm"),
            ReservedPort(7946, "Docker Swarm", ["tcp", "udp"]), ReservedPort(4789, "Docker Swarm", ["udp"]),
            ReservedPort(9740...9742, "Trivet's agent", ["tcp", "udp"]),
        ]
        if network.isMesh { all.append(ReservedPort(Mesh.port, "the WireGuard mesh", ["udp"])) }
        if let database {
            all.append(ReservedPort(3306...3307, "the database"))
            if database.engine == .galera { all += [4444, 4567, 4568].map { ReservedPort($0, "the database") } }
        }
        if postgres != nil {
            all += [
                ReservedPort(PostgresSpec.port...PostgresSpec.serverPort, "PostgreSQL"),
                ReservedPort(PostgresSpec.etcdPort...PostgresSpec.etcdPeerPort, "PostgreSQL's etcd"),
                ReservedPort(PostgresSpec.patroniPort, "PostgreSQL's Patroni"),
            ]
        }
        if storage.engine == .ceph {
            all += [ReservedPort(3300, "Ceph"), ReservedPort(6789, "Ceph"), ReservedPort(cephPorts, "Ceph")]
        }
        if monitoring != nil { all += [9090, 9093, 9094, 9100, 9104, 9115].map { ReservedPort($0, "monitoring") } }
        if edge.cloudflare != nil { all.append(ReservedPort(20241, "Cloudflare's connector")) }
        if let port = edge.securePort { all.append(ReservedPort(port, "the edge")) }
        return all
    }

    /// The port range reserved for Ceph's daemons, which take the lowest free ports, four per disk. With at most eight
    /// disks per host it ends at 6879, because Ceph's default range up to 7568 includes ports that applications use.
    package var cephPorts: ClosedRange<Int> { 6800...(hosts.allSatisfy { $0.disks.count <= 8 } ? 6879 : 7568) }

    func engine(on port: Int) -> String? {
        reservedPorts.first { $0.ports.contains(port) && $0.transports.contains("tcp") }?.owner
    }

    /// Returns the name of the platform component that reserves any of these ports, or nil if all are free.
    package func owner(of ports: OpenPorts) -> String? {
        let own = [ReservedPort(edge.port, "the edge")]
        let images = registry.map { [ReservedPort($0.port, "the estate's registry")] } ?? []
        return (own + images + reservedPorts).first {
            $0.ports.overlaps(ports.ports) && $0.transports.contains(ports.transport)
        }?.owner
    }
}
