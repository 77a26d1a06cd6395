import Estate

/// Adapts a Discourse container, whose own nginx now runs behind the edge.
extension Application {
    /// Discourse's Cloudflare template writes this file too. It must be replaced, because nginx accepts only one
    /// `real_ip_header`.
    private static let realIPPath = "/etc/nginx/conf.d/outlets/server/real-ip-header.conf"

    /// Adds the forum's route, and makes its nginx limit requests per visitor instead of per host.
    mutating func adaptDiscourse(_ service: OldService, keys: inout YAMLValue, in estate: Estate) {
        guard let hostName = service.discourseHostName else { return }
        if spec.routes.isEmpty, plan.web.isEmpty {
            spec.routes.append(Route(hostName: hostName, service: service.name, port: 80))
        }
        decide(
            "discourse",
            "the Discourse image contains passwords and must be built without the `web.ssl` templates; after the move, upgrade it only as in \(DiscourseLauncher.guide)"
        )
        guard !service.mounts.contains(where: { $0.target == Self.realIPPath }) else {
            return decide(
                "real-ip",
                "\(service.name) mounts its own \(Self.realIPPath); give it the lines from docs/guides/routes.md#see-your-visitors-addresses"
            )
        }
        files["real-ip.conf"] = Self.realIPSettings(in: estate)
        let mounts: [YAMLValue] = keys["volumes"]?.items ?? []
        keys["volumes"] = .list(mounts + [YAMLValue.text("./real-ip.conf:\(Self.realIPPath):ro")])
        note(
            "real-ip.conf gives Discourse its visitors' addresses; if your app.yml adds a `real_ip_header` of its own, rebuild without it before the move, or nginx will not start"
        )
    }

    /// Returns the nginx directives that take the visitor's address from the edge's header.
    static func realIPSettings(in estate: Estate) -> String {
        var trusted: [String] = estate.hosts.map(\.address)
        if let range = estate.network.privateRange { trusted = [range.description] }
        trusted.append(Network.dockerBridges)
        let lines: String = trusted.map { "set_real_ip_from \($0);\n" }.joined()
        return
            "# The edge connects from these addresses. Keep them in step with `network.private`.\n\(lines)real_ip_header X-Real-IP;\n"
    }
}
