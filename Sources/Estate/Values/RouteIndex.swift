import Escaping

/// Finds the routes that match a request, to resolve inherited guards and to follow redirects.
struct RouteIndex {
    /// The number of redirects after which browsers give up.
    private static let redirectLimit = 20

    private var routes: [RouteKey: WrittenRoute] = [:]

    init(_ all: [WrittenRoute]) {
        for route in all where routes[route.key] == nil { routes[route.key] = route }
    }

    subscript(key: RouteKey) -> WrittenRoute? { routes[key] }

    /// Returns a route's options, with each guard taken from the closest route that sets or waives it.
    func effectiveOptions(of route: WrittenRoute) -> RouteOptions {
        let chain = covering(route.key)
        var options = route.options
        options.allow = chain.first { $0.options.allow != nil || $0.directives.waivesAllow }?.options.allow
        options.openPaths = nil
        let owner = chain.firstIndex { $0.options.login != nil || $0.directives.waivesLogin }
        guard let owner, let login = chain[owner].options.login else { return options }
        options.login = login
        var openPaths: Set<String> = []
        for link in chain[...owner] {
            for path in link.options.openPaths ?? [] {
                let opened = RouteKey(name: route.key.name, path: path)
                if route.key.covers(opened) { openPaths.insert(path) }
                if opened.covers(route.key) { openPaths.insert(route.key.path) }
            }
        }
        if !openPaths.isEmpty { options.openPaths = openPaths.sorted() }
        return options
    }

    /// Returns the first addresses that a browser visits if the redirects from a route never end, and nil otherwise.
    func redirectLoop(from start: RouteKey) -> [RouteKey]? {
        var visited = [start]
        var used: Set<RouteKey> = []
        var request = start
        for _ in 0...Self.redirectLimit {
            guard let route = covering(request).first, let redirect = route.options.redirect,
                let target = TargetAddress(redirect.target), target.hasDefaultPort
            else { return nil }
            let rest = request.path.trimmingBytePrefix(route.key.path)
            request = RouteKey(name: target.host, path: target.path.lowercased() + rest)
            if used.insert(route.key).inserted { visited.append(request) }
        }
        return visited
    }

    /// Returns the routes that cover a key, in the order in which the edge tries them.
    private func covering(_ key: RouteKey) -> [WrittenRoute] {
        var names = [key.name]
        if !key.isWildcard, let domain = key.name.bytes(after: ".") { names.append("*." + domain) }
        var paths = [""]
        var path = ""
        for segment in Paths.components(of: key.path) where path.utf8.count < RouteKey.longestPath {
            path += "/" + segment
            paths.append(path)
        }
        return names.flatMap { name -> [WrittenRoute] in
            paths.reversed().compactMap { routes[RouteKey(name: name, path: $0)] }
        }
    }
}
