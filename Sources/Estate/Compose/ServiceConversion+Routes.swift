import Escaping

/// A site that a Compose file configures for another reverse proxy, such as Traefik. It is unreachable until it has a
/// Trivet route.
package struct ForeignRoute: Sendable, Hashable {
    package var service: String
    /// The container port, or nil if the proxy would use the port that the image exposes.
    package var port: Int?
    package var hostName: String?
    /// A warning about a feature of the other proxy that a route lacks, such as a login.
    package var caution: String?

    package init(service: String, port: Int? = nil, hostName: String? = nil, caution: String? = nil) {
        self.service = service
        self.port = port
        self.hostName = hostName
        self.caution = caution
    }
}

/// Detects the sites that a service configures for another reverse proxy, through Traefik or Caddy labels or
/// nginx-proxy variables.
extension ServiceConversion {
    private static let sshPort = 22

    package var foreignRoutes: [ForeignRoute] {
        let usualPort = likelyPort
        return (traefik + caddy + nginx).map { site in
            var site = site
            site.port = site.port ?? usualPort
            return site
        }.unique
    }

    /// The first port, other than SSH's, that the service exposes or publishes.
    package var likelyPort: Int? { declaredTCPPorts.first { $0 != Self.sshPort } }

    /// The container ports that the service exposes or publishes.
    package var declaredTCPPorts: [Int] {
        let exposed = (cursor.node["expose"]?.items ?? []).compactMap {
            Names.port(String($0.text?.bytes(before: "/") ?? ""))
        }
        return (exposed + ports.filter { $0.transport == "tcp" }.map(\.target)).unique
    }

    /// The lower-case names by which a proxy's configuration may refer to the service.
    package var ownHostNames: [String] {
        let names: [String?] = [name, cursor.node["container_name"]?.text, cursor.node["hostname"]?.text]
        return names.compactMap { $0?.lowercased() }
    }

    /// The contents of the service's configs and mounted files, with secrets redacted.
    package var mountedConfigTexts: [String] {
        let paths = Set(usedConfigs.map { "\(StackConversion.AttachmentKind.config.folder)/\($0)" })
        return stack.attachments.filter { paths.contains($0.path) }.map(\.content.shown)
    }

    func noteForeignRoutes(_ mapping: MappingCursor) {
        let missing = foreignRoutes.filter { route in
            route.hostName == nil ? routes.isEmpty : !stack.spec.routes.contains { $0.hostName == route.hostName }
        }
        guard !missing.isEmpty else { return }
        let lines = missing.map { route in
            "\(route.hostName ?? "NAME"): \(name):\(route.port.map(String.init) ?? "PORT")"
        }.unique
        let place =
            nginx.isEmpty ? mapping["deploy"]?.mappingValue("labels") ?? mapping["labels"] : mapping["environment"]
        let text =
            "these settings are for another reverse proxy: set `routes: { \(lines.joined(separator: ", ")) }` for `\(stack.spec.name)` in the estate file"
        (place ?? cursor).warn(([text] + missing.compactMap(\.caution).unique).joined(separator: "; "))
    }

    /// The names of the external networks that the service joins only so that a proxy can reach it.
    var proxyNetworks: [String] {
        let external = usedNetworks.filter { parts.networks[$0]?["external"] != nil }
        let nameOf = { (key: String) in self.parts.networks[key]?["name"]?.text ?? key }
        guard !external.isEmpty, !routes.isEmpty || !foreignRoutes.isEmpty else { return [] }
        if let named = labels["traefik.docker.network"] ?? labels["traefik.swarm.network"] {
            return external.filter { key in named == key || named == nameOf(key) }.map(nameOf)
        }
        let proxyWords = [
            "proxy", "traefik", "caddy", "nginx", "web", "public", "front", "edge", "ingress", "dokploy", "coolify",
        ]
        let isOnly = external.count == 1 && !foreignRoutes.isEmpty
        return external.map(nameOf).filter { name in
            isOnly || proxyWords.contains(where: name.lowercased().containsBytes)
        }
    }

    /// The labels of the container and of the service, with their keys in lower case.
    private var labels: [String: String] {
        let entries = (output["labels"]?.entries ?? []) + (deploy["labels"]?.entries ?? [])
        return entries.reduce(into: [:]) { labels, entry in labels[entry.key.lowercased()] = entry.value.text }
    }

    private func sites(_ names: some StringProtocol, port: String?, hasLogin: Bool, hasPath: Bool) -> [ForeignRoute] {
        let hosts = String(names).lowercased().splitBytes(atAnyOf: " ,`\"'").map { word in
            (word.splitBytes(at: "://").last ?? "").bytes(before: "/").bytes(before: ":")
        }.filter(Names.isHostName)
        let caution =
            Self.caution(hasLogin: hasLogin, hasPath: hasPath)
        let hostNames: [String?] = hosts.isEmpty ? [nil] : hosts
        return hostNames.map { hostName in
            ForeignRoute(service: name, port: port.flatMap(Names.port), hostName: hostName, caution: caution)
        }
    }

    private static func caution(hasLogin: Bool, hasPath: Bool) -> String? {
        if hasLogin { return "the original proxy restricts access, but a Trivet route is open to everyone" }
        return hasPath ? "the original proxy forwards only some paths, but a Trivet route forwards all of them" : nil
    }

    private static func suggestsAccessControl(_ text: String) -> Bool {
        ["auth", "whitelist", "allowlist", "sso", "oidc", "remote_ip"].contains { text.lowercased().contains($0) }
    }

    private var traefik: [ForeignRoute] {
        let all = labels.filter { key, _ in
            key.hasPrefix("traefik.") && !key.hasPrefix("traefik.tcp.") && !key.hasPrefix("traefik.udp.")
        }
        guard all["traefik.enable"]?.lowercased() != "false" else { return [] }
        let sorted = all.sorted { $0.key < $1.key }
        let anyPort = sorted.first { $0.key.hasSuffix(".port") }?.value
        let hasLogin = all.contains { key, value in
            key.hasSuffix(".middlewares")
                ? Self.suggestsAccessControl(value)
                : (key.contains(".middlewares.") || key.contains(".frontend.")) && Self.suggestsAccessControl(key)
        }
        let rules = sorted.filter { $0.key.hasSuffix(".rule") }
        guard !rules.isEmpty || all["traefik.enable"] == nil else {
            return sites("", port: anyPort, hasLogin: hasLogin, hasPath: false)
        }
        return rules.flatMap { key, rule -> [ForeignRoute] in
            let service = all["\(key.dropLast("rule".count))service"]?.lowercased() ?? ""
            // Skip Traefik's `@internal` services, such as its dashboard, because they are not part of the application.
            guard !service.hasSuffix("@internal") else { return [] }
            let withoutProvider = service.prefix { $0 != "@" }
            let servicePort = all["traefik.http.services.\(withoutProvider).loadbalancer.server.port"]
            let frontendPort = all[key.replacingBytes("frontend.rule", with: "port")].flatMap { text in
                Int(text) == nil ? nil : text
            }
            return sites(
                Self.hostArguments(ofTraefikRule: rule),
                port: servicePort ?? frontendPort ?? anyPort,
                hasLogin: hasLogin,
                hasPath: rule.contains("Path")
            )
        }
    }

    /// Joins the host names of a rule such as ``Host(`a`) || Host(`b`, `c`)``, or `Host:a,b` in Traefik 1.
    private static func hostArguments(ofTraefikRule rule: String) -> String {
        // Split the rule at each `Host(` and drop the text before the first one. The added space ensures that this text
        // is never empty.
        let matchers = " \(rule)".replacingBytes("Host:", with: "Host(").split(separator: "Host(").dropFirst()
        return matchers.map { matcher in matcher.prefix { $0 != ")" && $0 != ";" } }.joined(separator: ",")
    }

    /// The sites defined by labels such as `caddy: a.example` and `caddy.reverse_proxy: "{{upstreams 80}}"`, including
    /// numbered ones such as `caddy_1`.
    private var caddy: [ForeignRoute] {
        let all = labels.sorted { $0.key < $1.key }
        let bySite = Dictionary(grouping: all) { $0.key.bytes(before: ".") }
        let siteLabels = all.filter { key, _ in
            key == "caddy" || (key.hasPrefix("caddy_") && Int(key.dropFirst("caddy_".count)) != nil)
        }
        return siteLabels.flatMap { key, names -> [ForeignRoute] in
            let own = bySite[key, default: []].filter { $0.key != key }
            guard let proxy = own.first(where: { $0.key.contains("reverse_proxy") }) else { return [] }
            let port = proxy.value.split { " :}".contains($0) }.last { Int($0) != nil } ?? "80"
            let hasLogin = own.contains { directive, value in
                Self.suggestsAccessControl(directive.hasSuffix("import") ? value : directive)
            }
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
