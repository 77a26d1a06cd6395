extension Semantics {
    func edge() {
        closedRoutes()
        guard let edge = root["edge"] else { return }
        let routes = Set(estate.routeNames)
        for name in edge.mappingValue("internal")?.items ?? [] {
            guard case .scalar(let text, _) = name.node.content, !routes.contains(text.lowercased()) else { continue }
            name.fault("no route is called `\(text)`", "name a route of a stack, or remove it")
        }
        guard let spec = estate.edge.cloudflare, let cursor = edge.mappingValue("cloudflare") else { return }
        for entry in cursor.mappingValue("protect")?.entries ?? [] {
            let name = entry.key.lowercased()
            if !routes.contains(name) {
                entry.name.fault("no route is called `\(entry.key)`", "name a route of a stack, or remove it")
            } else if spec.zone(of: name) == nil {
                entry.name.fault("`\(entry.key)` lies in none of the zones", "add its domain to `zones`, or remove it")
            }
        }
        if spec.network, estate.network.privateRange == nil {
            cursor.mappingValue("network")?.fault(
                "there is no private network to reach",
                "write `network: { private: 10.0.0.0/24 }`, or remove it here"
            )
        }
        publicNames(spec)
    }

    /// Without a way in the firewall drops all visitors, and a browser waits in vain. A name that every machine takes for its own is opened
    /// there.
    private func closedRoutes() {
        guard estate.edge.acme == nil, estate.edge.cloudflare == nil else { return }
        let routes = (root["stacks"]?.entries ?? []).flatMap { $0.value.mappingValue("routes")?.entries ?? [] }
        let closed = routes.filter { route in
            !estate.edge.internalNames.contains(route.key.lowercased()) && !Route.isLocalhost(route.key)
        }
        guard let first = closed.first else { return }
        let names = closed.count == 1 ? "`\(first.key)`" : "`\(first.key)` and \(closed.count - 1) more"
        let line = root["edge"] == nil ? "`edge: acme`" : "`acme: {}` below `edge:`"
        first.name.note(
            "only the estate's hosts and containers can open \(names): write \(line) to let visitors in by HTTPS, or see docs/guides/https.md",
            keepsVisitorsOut: true
        )
    }

    func console() {
        guard let name = estate.consoleName, let cursor = root["console"]?.mappingValue("name") else { return }
        let edge = estate.edge
        if estate.stacks.contains(where: { $0.routes.contains { $0.hostName == name } }) {
            cursor.fault("`\(name)` is already a route of a stack", "let each host name lead to one service")
        } else if edge.acme == nil, !edge.internalNames.contains(name), edge.cloudflare?.zone(of: name) == nil {
            cursor.fault(
                "people log in over HTTPS alone, which `\(name)` does not have",
                "write `edge: { internal: [\(name)] }`, or see docs/guides/https.md for certificates that all browsers trust"
            )
        }
    }

    /// Cloudflare's free certificates are for a zone and one level below it.
    private func publicNames(_ spec: CloudflareSpec) {
        let stacks = root["stacks"]?.entries ?? []
        let routes = stacks.flatMap { $0.value.mappingValue("routes")?.entries ?? [] }.map { ($0.key, $0.name) }
        let console = root["console"]?.mappingValue("name").flatMap { cursor in estate.consoleName.map { ($0, cursor) }
        }
        for (written, place) in routes + [console].compactMap(\.self) {
            let name = written.lowercased()
            guard let zone = spec.zone(of: name) else {
                if !estate.edge.internalNames.contains(name) {
                    place.note(
                        "`\(written)` lies in none of `edge.cloudflare.zones`, so only the estate reaches it: add its domain there, or the name to `edge.internal`",
                        keepsVisitorsOut: true
                    )
                }
                continue
            }
            guard name.dropLast(zone.utf8.count).split(separator: ".").count > 1 else { continue }
            place.fault(
                "Cloudflare has no certificate for `\(written)`: it lies two levels below \(zone)",
                "choose a name one level below, such as `\(name.split(separator: ".")[0]).\(zone)`"
            )
        }
    }
}
