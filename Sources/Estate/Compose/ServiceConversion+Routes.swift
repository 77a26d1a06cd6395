import Escaping

/// A site that another proxy would serve: the service would run and nobody reach it.
package struct ForeignRoute: Sendable, Hashable {
    package var service: String
    /// Nil where the other proxy would take the one that the image exposes.
    package var port: Int?
    package var hostName: String?
    /// What the other proxy does and a route does not, such as a login.
    package var caution: String?

    package init(service: String, port: Int? = nil, hostName: String? = nil, caution: String? = nil) {
        self.service = service
        self.port = port
        self.hostName = hostName
        self.caution = caution
    }
}

/// Reads the labels of Traefik and Caddy, and the variables of nginx-proxy.
extension ServiceConversion {
    package var foreignRoutes: [ForeignRoute] {
        let usualPort = likelyPort
        return (traefik + caddy + nginx).map { site in
            var site = site
            site.port = site.port ?? usualPort
            return site
        }.unique
    }

    /// The first port that the file says it listens on.
    package var likelyPort: Int? {
        let exposed = (cursor.node["expose"]?.items ?? []).compactMap {
            Names.port(String($0.text?.bytes(before: "/") ?? ""))
        }
        return (exposed + ports.filter { $0.transport == "tcp" }.map(\.target)).first { $0 != 22 }
    }

    func noteForeignRoutes(_ mapping: MappingCursor) {
        let missing = foreignRoutes.filter { route in
            route.hostName == nil ? routes.isEmpty : !stack.spec.routes.contains { $0.hostName == route.hostName }
        }
        guard !missing.isEmpty else { return }
        let lines = missing.map { "\($0.hostName ?? "NAME"): \(name):\($0.port.map(String.init) ?? "PORT")" }.unique
        let place =
            nginx.isEmpty ? mapping["deploy"]?.mappingValue("labels") ?? mapping["labels"] : mapping["environment"]
        let text =
            "this is for another proxy: write `routes: { \(lines.joined(separator: ", ")) }` for `\(stack.spec.name)` in the estate file"
        (place ?? cursor).note(([text] + missing.compactMap(\.caution).unique).joined(separator: "; "))
    }

    /// The names of the external networks that it is on for the sake of a proxy.
    var proxyNetworks: [String] {
        let external = usedNetworks.filter { parts.networks[$0]?["external"] != nil }
        let nameOf = { (key: String) in self.parts.networks[key]?["name"]?.text ?? key }
        guard !external.isEmpty, !routes.isEmpty || !foreignRoutes.isEmpty else { return [] }
        if let named = labels["traefik.docker.network"] ?? labels["traefik.swarm.network"] {
            return external.filter { named == $0 || named == nameOf($0) }.map(nameOf)
        }
        let words = [
            "proxy", "traefik", "caddy", "nginx", "web", "public", "front", "edge", "ingress", "dokploy", "coolify",
        ]
        let isOnly = external.count == 1 && !foreignRoutes.isEmpty
        return external.map(nameOf).filter { name in isOnly || words.contains(where: name.lowercased().containsBytes) }
    }

    private var labels: [String: String] {
        ((output["labels"]?.entries ?? []) + (deploy["labels"]?.entries ?? [])).reduce(into: [:]) {
            $0[$1.key.lowercased()] = $1.value.text
        }
    }

    private func sites(_ names: some StringProtocol, port: String?, hasLogin: Bool, hasPath: Bool) -> [ForeignRoute] {
        let hosts = String(names).lowercased().splitBytes(atAnyOf: " ,`\"'").map { word in
            (word.splitBytes(at: "://").last ?? "").bytes(before: "/").bytes(before: ":")
        }.filter(Names.isHostName)
        let caution =
            hasLogin
            ? "the other proxy restricts who gets in, and a route lets everybody in"
            : hasPath ? "the other proxy sends some paths there, and a route sends all" : nil
        return (hosts.isEmpty ? [nil] : hosts.map(Optional.some)).map {
            ForeignRoute(service: name, port: port.flatMap(Names.port), hostName: $0, caution: caution)
        }
    }

    private static func restricts(_ text: String) -> Bool {
        ["auth", "whitelist", "allowlist", "sso", "oidc", "remote_ip"].contains { text.lowercased().contains($0) }
    }

    /// ``Host(`a`) || Host(`b`, `c`)``, and `Host:a,b` of its first version.
    private var traefik: [ForeignRoute] {
        let all = labels.filter {
            $0.key.hasPrefix("traefik.") && !$0.key.hasPrefix("traefik.tcp.") && !$0.key.hasPrefix("traefik.udp.")
        }
        guard all["traefik.enable"]?.lowercased() != "false" else { return [] }
        let sorted = all.sorted { $0.key < $1.key }
        let anyPort = sorted.first { $0.key.hasSuffix(".port") }?.value
        let hasLogin = all.contains { key, value in
            key.hasSuffix(".middlewares")
                ? Self.restricts(value)
                : (key.contains(".middlewares.") || key.contains(".frontend.")) && Self.restricts(key)
        }
        let rules = sorted.filter { $0.key.hasSuffix(".rule") }
        guard !rules.isEmpty || all["traefik.enable"] == nil else {
            return sites("", port: anyPort, hasLogin: hasLogin, hasPath: false)
        }
        return rules.flatMap { key, rule -> [ForeignRoute] in
            let service = all["\(key.dropLast("rule".count))service"]?.lowercased() ?? ""
            // Traefik's own pages.
            guard !service.hasSuffix("@internal") else { return [] }
            let names = " \(rule)".replacingBytes("Host:", with: "Host(").split(separator: "Host(").dropFirst().map {
                $0.prefix { $0 != ")" && $0 != ";" }
            }
            let port =
                all["traefik.http.services.\(service.prefix { $0 != "@" }).loadbalancer.server.port"]
                ?? all[key.replacingBytes("frontend.rule", with: "port")].flatMap { Int($0) == nil ? nil : $0 }
            return sites(
                names.joined(separator: ","),
                port: port ?? anyPort,
                hasLogin: hasLogin,
                hasPath: rule.contains("Path")
            )
        }
    }

    /// `caddy: a.example` and `caddy.reverse_proxy: "{{upstreams 80}}"`, or `caddy_1` and so on.
    private var caddy: [ForeignRoute] {
        let all = labels.sorted { $0.key < $1.key }
        let bySite = Dictionary(grouping: all) { $0.key.bytes(before: ".") }
        return all.filter { $0.key == "caddy" || $0.key.hasPrefix("caddy_") && Int($0.key.dropFirst(6)) != nil }.flatMap
        { key, names -> [ForeignRoute] in
            let own = bySite[key, default: []].filter { $0.key != key }
            guard let proxy = own.first(where: { $0.key.contains("reverse_proxy") }) else { return [] }
            let port = proxy.value.split { " :}".contains($0) }.last { Int($0) != nil } ?? "80"
            let hasLogin = own.contains { Self.restricts($0.key.hasSuffix("import") ? $0.value : $0.key) }
            return sites(
                names,
                port: String(port),
                hasLogin: hasLogin,
                hasPath: Paths.isAbsolute(proxy.value) || proxy.key.contains("handle")
            )
        }
    }

    private var nginx: [ForeignRoute] {
        guard let values = output["environment"], let names = values["VIRTUAL_HOST"]?.text else { return [] }
        let port = values["VIRTUAL_PORT"]?.text ?? "\(likelyPort ?? 80)"
        return sites(
            names,
            port: port,
            hasLogin: values["NETWORK_ACCESS"]?.text == "internal",
            hasPath: values["VIRTUAL_PATH"]?.text ?? "/" != "/"
        )
    }
}
