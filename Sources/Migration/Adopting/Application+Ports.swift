import Estate

extension Application {
    /// Returns the ports to publish. A port behind the old web server becomes a route instead.
    mutating func ports(of service: OldService, _ old: OldServer) -> [String] {
        guard !service.ports.isEmpty else { return [] }
        let sites = OldSite.all(of: old)
        var published: [String] = []
        var routed: Set<String> = []
        for port in service.ports {
            let own = sites.filter { $0.ports.first == port.published }
            // A port can be published twice, for IPv4 and IPv6.
            for site in own where routed.insert(site.names[0]).inserted {
                route(site, to: service.name, port: Int(port.target) ?? 80)
                if let nginx = site.nginx {
                    accountForProxy(nginx: nginx)
                } else {
                    accountForProxy(apache: site, of: old)
                }
            }
            for site in sites where site.ports.dropFirst().contains(port.published) {
                decide(
                    "proxy-\(port.published)",
                    "Some paths of \(site.names[0]) lead to \(service.name). "
                        + "Add a route with those paths for \(service.name):\(port.target)."
                )
            }
            guard own.isEmpty, port.isPublic else { continue }
            guard !ServicePort.isPrivate(port.address) else {
                decide(
                    "port-\(port.published)",
                    "port \(port.published) was reachable only at \(port.address), and stays closed in the estate"
                )
                published.append("\(ServicePort.prefix(for: port.address))\(port.published):\(port.target)")
                continue
            }
            if ![80, 443].contains(port.published) {
                let isDynamic = Int(port.target) != nil && OpenPorts.dynamic.ports.contains(port.published)
                let step = isDynamic ? "change it to a port below 32768 and add that" : "add it"
                decide(
                    "port-\(port.published)",
                    "port \(port.published) is not forwarded from the old server, "
                        + "and stays closed in the estate unless you \(step) to `network.open`"
                )
            }
            published.append("\(port.published):\(port.target)")
        }
        return published.unique
    }
}
