extension EstateValidator {
    func edge() {
        closedRoutes()
        guard let edge = root["edge"] else { return }
        let routes = Set(estate.routeNames)
        let publicRoutes = routes.subtracting(estate.edge.internalNames)
        for item in edge.mappingValue("internal")?.items ?? [] {
            guard let text = item.node.text else { continue }
            guard let name = HostName.ascii(text), routes.contains(name) else {
                item.fault("no route is called `\(text)`", "use the host name of a stack's route, or remove it")
                continue
            }
            refuseWildcard(name, matching: publicRoutes, at: item)
        }
        guard let spec = estate.edge.cloudflare, let cursor = edge.mappingValue("cloudflare") else { return }
        for entry in cursor.mappingValue("protect")?.entries ?? [] {
            let name = HostName.ascii(entry.key) ?? entry.key
            refuseWildcard(name, matching: routes, at: entry.name)
            if !routes.contains(name) {
                entry.name.fault(
                    "no route is called `\(entry.key)`",
                    "use the host name of a stack's route, or remove it"
                )
            } else if spec.zone(of: name) == nil {
                entry.name.fault(
                    "`\(entry.key)` is not in any of the Cloudflare zones",
                    "add its domain to `zones`, or remove it"
                )
            }
        }
        if spec.network, estate.network.privateRange == nil {
            cursor.mappingValue("network")?.fault(
                "there is no private network to reach through Cloudflare, because `network.private` is not set",
                "add `network: { private: 10.0.0.0/24 }`, or remove it here"
            )
        }
        publicNames(spec)
    }

    /// Reports a restricted wildcard whose restriction would also apply to a name with different settings.
    private func refuseWildcard(_ name: String, matching others: Set<String>, at place: Cursor) {
        let key = RouteKey(name: name)
        guard key.isWildcard, let other = others.filter({ $0 != name && key.matches(name: $0) }).min() else { return }
        place.fault(
            "`\(name)` would also restrict `\(other)`",
            "move one of them to another domain, or guard the wildcard's route with `login` or `allow` instead"
        )
    }

    /// Warns about routes that the firewall blocks because no ingress is configured. Internal and `.localhost` names
    /// are exempt, since they are not meant to be public.
    private func closedRoutes() {
        guard estate.edge.acme == nil, estate.edge.cloudflare == nil else { return }
        let closed = routeEntries.filter { route in
            let name = route.routeKey.name
            return !estate.edge.internalNames.contains(name) && !Route.isLocalhost(name)
        }
        guard let first = closed.first else { return }
        let names = closed.count == 1 ? "`\(first.key)`" : "`\(first.key)` and \(closed.count - 1) more"
        let line = root["edge"] == nil ? "`edge: acme`" : "`acme: {}` under `edge:`"
        first.name.warn(
            "only the estate's hosts and containers can reach \(names): add \(line) to allow public access over HTTPS, or see docs/guides/https.md",
            keepsVisitorsOut: true
        )
    }

    func console() {
        guard let name = estate.consoleName, let cursor = root["console"]?.mappingValue("name") else { return }
        let edge = estate.edge
        if estate.stacks.contains(where: { $0.routes.contains { $0.hostName == name } }) {
            cursor.fault("`\(name)` is already a route of a stack", "give the console its own host name")
        } else if edge.acme == nil, !edge.internalNames.contains(name), edge.cloudflare?.zone(of: name) == nil {
            cursor.fault(
                "the console requires HTTPS, which is not configured for `\(name)`",
                "add `edge: { internal: [\(name)] }`, or see docs/guides/https.md for certificates that all browsers trust"
            )
        }
    }

    /// Checks that each route is in a Cloudflare zone and at most one subdomain deep, which is all that Cloudflare's
    /// free certificates cover.
    private func publicNames(_ spec: CloudflareSpec) {
        let routes = routeEntries.map { ($0.key, $0.name) }
        let console = root["console"]?.mappingValue("name").flatMap { cursor in estate.consoleName.map { ($0, cursor) }
        }
        for (written, place) in routes + [console].compactMap(\.self) {
            let name = RouteKey(parsing: written)?.name ?? written.lowercased()
            guard let zone = spec.zone(of: name) else {
                if !estate.edge.internalNames.contains(name) {
                    place.warn(
                        "`\(written)` is not in any of `edge.cloudflare.zones`, so it is reachable only inside the estate: add its domain there, or the name to `edge.internal`",
                        keepsVisitorsOut: true
                    )
                }
                continue
            }
            guard name.dropLast(zone.utf8.count).split(separator: ".").count > 1 else { continue }
            place.fault(
                "Cloudflare has no certificate for `\(written)`: it is more than one level below \(zone)",
                "choose a name one level below, such as `\(name.split(separator: ".")[0]).\(zone)`"
            )
        }
    }
}
