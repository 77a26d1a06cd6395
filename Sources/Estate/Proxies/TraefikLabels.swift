import Escaping

/// Translates a service's labels for Traefik 1, 2 and 3.
struct TraefikLabels {
    private typealias Settings = [String: String]

    private static let routerKeys: Set<String> = [
        "rule", "rulesyntax", "entrypoints", "middlewares", "service", "priority", "tls", "observability",
    ]

    private static let publicEntryPoints: Set<String> = [
        "web", "http", "insecure", "websecure", "web-secure", "web-secured", "https", "secure", "public", "external",
    ]

    private let service: String
    private let labels: Settings
    private let middlewares: [String: Settings]

    /// Takes labels with lower-case keys. A router may use middleware from `shared`, the labels of other services.
    init(service: String, labels: [String: String], shared: [[String: String]]) {
        self.service = service
        self.labels = labels.filter { key, _ in
            key.hasBytePrefix("traefik.") && !key.hasBytePrefix("traefik.tcp.") && !key.hasBytePrefix("traefik.udp.")
        }
        var all = labels
        for other in shared { all.merge(other) { own, _ in own } }
        middlewares = Self.groups("middlewares", in: all)
    }

    var routes: [ForeignRoute] {
        guard labels["traefik.enable"]?.lowercased() != "false" else { return [] }
        var routers: [Settings] = Self.groups("routers", in: labels).sorted { $0.key < $1.key }.map(\.value)
        let ownMiddlewares: [String] = Self.groups("middlewares", in: labels).keys.sorted()
        var found = frontendRoutes
        if routers.isEmpty, found.isEmpty, labels["traefik.enable"] != nil || !ownMiddlewares.isEmpty {
            // Platforms such as Coolify generate the router and attach the service's middleware to it.
            routers = [["middlewares": ownMiddlewares.joined(separator: ",")]]
        }
        for router in routers where found.count <= ForeignRoute.maximumCount && !isRedundant(router, among: routers) {
            found += translate(router)
        }
        return found
    }

    private var anyPort: String? { labels.keys.filter(Self.isPortKey).min().flatMap { labels[$0] } }

    private static func isPortKey(_ key: String) -> Bool {
        key.hasByteSuffix(key.hasBytePrefix("traefik.http.") ? ".server.port" : ".port")
    }

    /// Groups the labels `traefik.http.KIND.NAME.KEY` by name.
    private static func groups(_ kind: String, in labels: Settings) -> [String: Settings] {
        let prefix = "traefik.http.\(kind)."
        var groups: [String: Settings] = [:]
        for (key, value) in labels where key.hasBytePrefix(prefix) {
            let rest = key.trimmingBytePrefix(prefix)
            groups[rest.bytes(before: "."), default: [:]][rest.bytes(after: ".") ?? ""] = value
        }
        return groups
    }

    /// Splits a list of names. Those of other providers keep their suffix, such as `@file`, and so match no label.
    private static func names(_ list: String?) -> [String] {
        (list ?? "").lowercased().splitBytes(atAnyOf: ", \n").map {
            $0.bytes(before: "@docker").bytes(before: "@swarm")
        }
    }

    /// Whether the router serves Traefik's dashboard, or only sends visitors to the HTTPS router.
    private func isRedundant(_ router: Settings, among routers: [Settings]) -> Bool {
        let target = router["service"] ?? ""
        if target.hasByteSuffix("@internal"), target != "noop@internal" { return true }
        guard !Self.isSecure(router) else { return false }
        let isPlainHTTP = ["web", "http", "insecure"].contains(router["entrypoints"] ?? "")
        let secure = routers.filter { Self.isSecure($0) }
        if isPlainHTTP, secure.contains(where: { $0["rule"] == router["rule"] }) { return true }
        let used = Self.names(router["middlewares"])
        guard used.count == 1, let settings = middlewares[used[0]] else { return false }
        let hasSuccessor = !secure.isEmpty || isPlainHTTP && routers.count > 1
        return hasSuccessor && TraefikMiddleware(settings: settings).onlyRedirectsToHTTPS
    }

    private static func isSecure(_ router: Settings) -> Bool {
        if router["tls"] == "true" || router["tls.certresolver"] != nil { return true }
        return ["websecure", "web-secure", "https", "secure"].contains(router["entrypoints"] ?? "")
    }

    private func translate(_ router: Settings) -> [ForeignRoute] {
        let backends = Self.groups("services", in: labels)
        let name: String? = Self.names(router["service"]).first ?? backends.keys.min()
        let backend: Settings = backends[name ?? ""] ?? [:]
        let port: String? = backend["loadbalancer.server.port"] ?? anyPort
        var base = ForeignRoute(service: service, port: port.flatMap(Names.port))
        Self.checkEntryPoints(router["entrypoints"], of: &base)
        base.setScheme(backend["loadbalancer.server.scheme"] ?? "")
        for key in backend.keys.sorted() where !key.hasByteSuffix("server.port") && !key.hasByteSuffix("server.scheme")
        {
            if key.hasBytePrefix("loadbalancer.") { base.omit(key) } else { base.close(for: "Traefik's `\(key)`") }
        }
        for key in router.keys.sorted() {
            let mayNeedClientCertificate = key == "tls.options" && router[key] != "default"
            let isKnown = Self.routerKeys.contains(key.bytes(before: "."))
            if mayNeedClientCertificate || !isKnown { base.close(for: "the router's `\(key)`") }
        }
        var routes: [ForeignRoute] = [base]
        if let rule = router["rule"] { routes = TraefikRule.routes(of: rule, from: base) }
        for index in routes.indices {
            applyMiddlewares(Self.names(router["middlewares"]), to: &routes[index])
            guard let name, name.containsBytes("@"), routes[index].options.redirect == nil else { continue }
            routes[index].close(for: "the router's service `\(name)`")
        }
        return routes
    }

    /// Closes a route that has no entry point with a customary public name. Others may listen on a LAN or VPN only.
    private static func checkEntryPoints(_ list: String?, of route: inout ForeignRoute) {
        let used = names(list)
        guard let first = used.first, publicEntryPoints.isDisjoint(with: used) else { return }
        route.close(for: "the entry point `\(first)`, which may be private")
    }

    private func applyMiddlewares(_ names: [String], to route: inout ForeignRoute) {
        var pending = names
        var seen: Set<String> = []
        while let name = pending.popLast() {
            guard pending.count < 50 else { return route.close(for: "so long a list of middleware") }
            guard seen.insert(name).inserted else { continue }
            guard let settings = middlewares[name] else {
                route.close(for: "the middleware `\(name)`, which is defined elsewhere")
                continue
            }
            pending += Self.names(settings["chain.middlewares"])
            TraefikMiddleware(settings: settings).apply(to: &route)
        }
    }

    /// The routes of Traefik 1, from `traefik.frontend.KEY` and `traefik.SEGMENT.frontend.KEY`.
    private var frontendRoutes: [ForeignRoute] {
        var segments: [String: Settings] = [:]
        for (key, value) in labels {
            let segment = key.bytes(before: ".frontend.")
            guard segment.splitBytes(at: ".").count <= 2, let setting = key.bytes(after: ".frontend.") else { continue }
            segments[segment, default: [:]][setting] = value
        }
        let defaults: Settings = segments["traefik"] ?? [:]
        if segments.count > 1, defaults["rule"] == nil { segments["traefik"] = nil }
        var found: [ForeignRoute] = []
        for segment in segments.keys.sorted() where found.count <= ForeignRoute.maximumCount {
            let settings: Settings = defaults.merging(segments[segment] ?? [:]) { _, own in own }
            let port: String? = labels["\(segment).port"] ?? anyPort
            var base = ForeignRoute(service: service, port: port.flatMap(Names.port))
            Self.checkEntryPoints(settings["entrypoints"], of: &base)
            base.setScheme(labels["\(segment).protocol"] ?? labels["traefik.protocol"] ?? "")
            var routes: [ForeignRoute] = [base]
            if let rule = settings["rule"] { routes = TraefikRule.routes(of: rule, from: base) }
            let middleware = Self.middleware(ofFrontend: settings)
            for index in routes.indices { middleware.apply(to: &routes[index]) }
            found += routes
        }
        return found
    }

    /// Renames the settings of a frontend to those of Traefik 2.
    private static func middleware(ofFrontend frontend: Settings) -> TraefikMiddleware {
        var settings: Settings = [:]
        for (key, value) in frontend {
            switch key {
            case "rule", "entrypoints", "priority", "passhostheader", "redirect.entrypoint": break
            case "whitelist.sourcerange", "whitelistsourcerange": settings["ipallowlist.sourcerange"] = value
            case "whitelist.usexforwardedfor": break
            case "redirect.regex", "redirect.replacement", "redirect.permanent":
                settings["redirectregex" + key.trimmingBytePrefix("redirect")] = value
            case "headers.customresponseheaders", "headers.customrequestheaders":
                for header in value.splitBytes(at: "||") {
                    settings["\(key).\(header.bytes(before: ":"))"] = header.bytes(after: ":") ?? ""
                }
            default: settings[key] = value
            }
        }
        return TraefikMiddleware(settings: settings)
    }
}
