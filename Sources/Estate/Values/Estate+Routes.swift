extension Estate {
    /// The routes of all stacks and of `edge.routes`, sorted by their text.
    package var routeKeys: [RouteKey] { writtenRoutes.map(\.key).sorted { $0.description < $1.description } }

    /// The distinct host names of all routes and of the console, sorted. Wildcards are included.
    package var routeNames: [String] {
        var names = Set(writtenRoutes.map(\.key.name))
        if let consoleName { names.insert(consoleName) }
        return names.sorted()
    }

    /// The rules for the hosts. The page and the trusted roots are present only if the estate's files were checked too.
    package var edgeRules: EdgeRules {
        let routes = writtenRoutes
        let index = RouteIndex(routes)
        var rules = EdgeRules()
        rules.groups = consoleGroups
        rules.page = edge.page
        for route in routes {
            var options = index.effectiveOptions(of: route)
            if let file = route.directives.rootFile, case .roots(_, let name)? = options.trust {
                options.trust = .roots(certificates: edge.trustedRoots[file.path] ?? [], name: name)
            }
            // An empty entry tells the hosts that the route is open on purpose.
            guard options != RouteOptions() || route.directives.waivesGuard else { continue }
            rules.routes[route.key.description] = options
        }
        return rules
    }

    /// Whether visitors reach a host name over HTTPS, which a login requires.
    package func servesHTTPS(_ name: String) -> Bool {
        if edge.internalNames.contains(name) || edge.cloudflare?.zone(of: name) != nil { return true }
        guard let acme = edge.acme, !Route.isLocalhost(name) else { return false }
        return acme.dns != nil || !RouteKey(name: name).isWildcard
    }

    /// Whether the Internet reaches the edge.
    package var isPublic: Bool { edge.acme != nil || edge.cloudflare?.zones.isEmpty == false }

    /// Whether a name is closed to strangers as a whole, because it is private or has a login at Cloudflare.
    package func restricts(_ name: String) -> Bool {
        edge.internalNames.contains(name) || edge.cloudflare?.protected.contains { $0.hostName == name } == true
    }

    var writtenRoutes: [WrittenRoute] {
        let ofStacks: [WrittenRoute] = stacks.flatMap(\.routes).map {
            WrittenRoute(key: $0.key, options: $0.options, directives: $0.directives)
        }
        return ofStacks + edge.routes
    }
}
