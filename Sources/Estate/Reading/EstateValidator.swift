/// Validates the rules that involve several parts of the estate file, such as duplicate addresses and port conflicts.
struct EstateValidator {
    let estate: Estate
    let hosts: [ParsedHost]
    let root: MappingCursor

    func check() {
        addresses()
        targets()
        privateNetwork()
        mesh()
        serviceAddress()
        routes()
        ports()
        openPorts()
        vpnPorts()
        storage()
        database()
        postgres()
        edge()
        wildcardCertificates()
        recordAddresses()
        console()
        monitoring()
        backup()
        cloud()
    }

    private var hasSeveralHosts: Bool { (root["hosts"]?.node.entries.count ?? 0) > 1 }

    private func addresses() {
        var seen: [UInt32: String] = [:]
        for written in hosts {
            guard let cursor = written.address, let number = AddressRange.address(written.host.address) else {
                if hasSeveralHosts, written.address == nil, !estate.network.isMesh {
                    let remedy =
                        "use `\(written.host.name): { \(written.host.server == nil ? "ssh: \(written.host.ssh)" : "server: hetzner"), address: 10.0.0.2 }` with its own address"
                    written.cursor.fault("with several hosts, each needs its address on the private network", remedy)
                }
                continue
            }
            if let other = seen[number] {
                cursor.fault(
                    "`\(written.host.address)` is already the address of `\(other)`",
                    "give each host its own address"
                )
            }
            seen[number] = seen[number] ?? written.host.name
            if hasSeveralHosts, number >> 24 == 127 {
                cursor.fault(
                    "`\(written.host.address)` cannot be reached by other hosts",
                    "use its address on the private network"
                )
            }
        }
    }

    private func targets() {
        var seen: [String: String] = [:]
        for written in hosts {
            let target = written.host.ssh.description.lowercased()
            if let other = seen[target] {
                let remedy =
                    written.host.ssh == .local ? "only one host can be this machine" : "each host needs its own login"
                written.ssh.fault("`\(written.host.ssh)` is already the SSH target of the host `\(other)`", remedy)
            }
            seen[target] = seen[target] ?? written.host.name
            if written.host.ssh == .local, estate.network.ssh != nil {
                written.ssh.fault(
                    "`network.ssh` turns passwords off, and Trivet cannot test your key on a host that it does not log in to",
                    "use an SSH login for this host, or remove `network.ssh`"
                )
            }
        }
    }

    private func privateNetwork() {
        guard let range = estate.network.privateRange else {
            let isGiven = root["network"]?.mappingValue("private") != nil
            if hasSeveralHosts, !isGiven {
                let position = root.entries.first { $0.key == "network" }?.name.position ?? root.position
                root.faults.add(
                    "an estate with several hosts needs the address range of its private network",
                    "add `network: { private: 10.0.0.0/24 }`, or `network: { private: wireguard }` if they share none",
                    path: "network.private",
                    at: position
                )
            }
            return
        }
        for written in hosts where !range.contains(written.host.address) {
            written.address?.fault(
                "`\(written.host.address)` is outside of `network.private` (\(range))",
                "use an address in \(range), or correct `network.private`"
            )
        }
    }

    private func serviceAddress() {
        let service = estate.network.service
        let place =
            root["network"]?.mappingValue("service") ?? root["network"]?.mappingValue("private") ?? root["network"]
        let remedy = "set `service:` to an address that nothing else uses, such as `service: 10.77.255.1`"
        if let range = estate.network.privateRange, range.contains(service) {
            place?.fault("the service address `\(service)` is inside `network.private` (\(range))", remedy)
        } else if let host = hosts.first(where: { $0.address != nil && $0.host.address == service }) {
            (place ?? host.address)?.fault(
                "the service address `\(service)` is the address of `\(host.host.name)`",
                remedy
            )
        }
    }

    private func ports() {
        let place = root["edge"] ?? root["registry"]
        if let registry = estate.registry, registry.port == estate.edge.port {
            place?.fault("the edge and the registry both use port \(registry.port)", "give one of them another port")
        }
        for (key, port) in [("edge", estate.edge.port), ("registry", estate.registry?.port ?? 0)] {
            guard let engine = estate.engine(on: port) else { continue }
            root[key]?.fault("port \(port) is reserved for \(engine)", "choose another port")
        }
    }

    private func vpnPorts() {
        for item in root["network"]?.mappingValue("vpn")?.items ?? [] {
            guard case .ports(let ports)? = item.node.text.flatMap(VPNTraffic.init), let owner = estate.owner(of: ports)
            else { continue }
            item.fault("port \(ports) is reserved for \(owner)", "let the VPN listen on another port")
        }
    }

    private func openPorts() {
        for item in root["network"]?.mappingValue("open")?.items ?? [] {
            let place = item.mappingValue("port") ?? item
            guard case .scalar(let text, _) = place.node.content, let ports = OpenPorts(text),
                let owner = estate.owner(of: ports)
            else { continue }
            place.fault(
                "port \(ports) is reserved for \(owner)",
                "remove it: use `network.admin` to allow SSH and `edge` to publish routes; Trivet's other ports must stay private"
            )
        }
    }
}

extension Cursor {
    /// The items of the list, or an empty array if the value is not a list.
    var items: [Cursor] {
        guard case .list(let items) = node.content else { return [] }
        return items.enumerated().map { Cursor(node: $1, path: "\(path)[\($0)]", faults: faults) }
    }

    /// Returns the value of a key in a mapping. A missing key is not recorded as an error.
    func mappingValue(_ key: String) -> Cursor? {
        guard !faults.budget.isExhausted, let entry = node.entries.first(where: { $0.key == key }) else { return nil }
        return MappingCursor(entries: [entry], position: position, path: path, faults: faults)[key]
    }

    /// The entries of the mapping, or an empty array if the value is not a mapping.
    var entries: [MappingCursor.Entry] {
        guard case .mapping(let entries) = node.content else { return [] }
        return MappingCursor(entries: entries, position: position, path: path, faults: faults).entries
    }
}
