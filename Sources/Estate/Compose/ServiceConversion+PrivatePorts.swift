extension ServiceConversion {
    var privatePorts: [PrivatePort] { stack.spec.privatePorts.filter { $0.service == name } }

    /// The value of ``Labels/privatePorts``, or nil if the service has no private port.
    var privatePortsLabel: String? {
        let entries = privatePorts.map { "\($0.routeName(in: stack.estate.network)):\($0.target)" }
        return entries.isEmpty ? nil : entries.joined(separator: " ")
    }

    /// Publishes the container port behind each private port on a random host port, which only hosts can reach.
    func publishPrivatePorts() {
        for port in privatePorts {
            let path = "private_ports.\(port.number)"
            let existing = ports.filter { $0.target == port.target && $0.transport == "tcp" }
            let exposed = existing.first { stack.estate.network.open.contains(where: $0.onHost.overlaps) }
            if usedNetworks.contains("host") {
                stack.fault(
                    inEstate: path,
                    "a service with `network_mode: host` cannot have a private port",
                    "remove `network_mode` from `\(name)`"
                )
            } else if let exposed {
                stack.fault(
                    inEstate: path,
                    "`\(name):\(port.target)` is also public, as port \(exposed.published)",
                    "remove that port from `network.open` and from the service's `ports`"
                )
            } else if existing.isEmpty {
                ports.append(ServicePort(target: port.target, cursor: cursor))
            }
        }
    }
}
