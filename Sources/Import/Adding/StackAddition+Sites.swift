import Escaping
import Estate

/// Decides which service of a new stack receives the visitors.
extension StackAddition {
    /// The usual places of a proxy's configuration in a mounted directory.
    private static let proxyFiles = [
        "Caddyfile", "nginx.conf", "default.conf", "app.conf", "conf.d/default.conf", "default.conf.template",
        "haproxy.cfg", "traefik.yml", "traefik.yaml", "traefik.toml",
    ]

    /// Leaves out the proxies that the edge replaces.
    ///
    /// - Returns: the sites to which they forwarded requests, and the proxies that stay.
    func leaveOutProxies() -> [ForeignRoute] {
        let services = convert().services
        var upstreams: [ForeignRoute] = []
        var replaced: [ServiceConversion] = []
        for service in services.filter(BundledProxy.isProxyImage).prefix(10) {
            let others = services.filter { $0.name != service.name }
            guard let proxy = BundledProxy(service, configuration: proxyConfiguration(of: service), others: others)
            else { continue }
            if let reason = service.routes.isEmpty ? proxy.reasonToKeep : "a route leads to it" {
                upstreams += keepProxy(service, because: reason)
            } else {
                upstreams += proxy.upstreams
                declaredSites += proxy.routes
                replaced.append(service)
            }
        }
        guard !replaced.isEmpty else { return upstreams }
        replaced += services.filter { BundledProxy.companions.contains($0.programName) }.prefix(10)
        for service in replaced {
            // Convert again, so that no override is written for a service that is already left out.
            let remaining = convert().services
            guard let current = remaining.first(where: { $0.name == service.name }) else { continue }
            dropService(current, among: remaining)
            remarks.append("\(service.name) is left out, because the edge handles HTTPS and forwards the requests")
        }
        return upstreams.filter { site in !replaced.contains { $0.name == site.service } }
    }

    /// Reports a proxy that stays, and returns its sites. A guessed route must not bypass it, since it may hold a login.
    private func keepProxy(_ proxy: ServiceConversion, because reason: String) -> [ForeignRoute] {
        decisions.append(
            "The proxy \(proxy.name) stays, because \(reason). The edge handles HTTPS, so make "
                + "\(proxy.name) serve plain HTTP. A redirect to HTTPS would repeat forever."
        )
        guard !proxy.usedNetworks.contains("host") else {
            decisions.append("Remove `network_mode` from \(proxy.name), and then give it a route in the estate file.")
            answers.routes = []
            return []
        }
        let sites = SiteRanking.possibleSites(of: proxy)
        return sites.isEmpty ? [ForeignRoute(service: proxy.name, port: 80)] : sites
    }

    func proxyConfiguration(of service: ServiceConversion) -> ProxyConfiguration {
        var texts = service.mountedConfigTexts
        for mount in service.mounts.prefix(10) {
            guard let directory = service.parts.directories[mount["source"]?.text ?? ""],
                source.isDirectory(directory)
            else { continue }
            for file in Self.proxyFiles {
                if let text = try? source.text(Paths.join(directory, file)) { texts.append(text) }
            }
        }
        return ProxyConfiguration(texts.joined(separator: "\n"))
    }

    /// Gives the host names from `--route` to the service that serves the pages. Without such names, asks for some.
    func routeLikelySite(among services: [ServiceConversion], upstreams: [ForeignRoute]) {
        var sites = upstreams.isEmpty ? services.flatMap(SiteRanking.possibleSites) : upstreams
        guard !answers.routes.isEmpty else {
            for site in SiteRanking(sites, among: services).sites
            where !spec.routes.contains(where: { $0.service == site.service }) {
                name(site)
            }
            return
        }
        let hasApplicationPort = services.contains { !$0.isSupporting && !SiteRanking.possibleSites(of: $0).isEmpty }
        if upstreams.isEmpty, !hasApplicationPort { sites += services.compactMap(SiteRanking.defaultSite) }
        guard let chosen = chooseSite(SiteRanking(sites, among: services)) else { return }
        name(chosen)
        for site in sites where site.service != chosen.service {
            remarks.append("\(site.target) has no route: add `routes: { NAME: \(site.target) }` to give it one")
        }
    }

    /// Returns the site for the names from `--route`, and asks if it is unclear. Without an answer, the names are
    /// reported and get no route.
    func chooseSite(_ ranking: SiteRanking) -> ForeignRoute? {
        if let site = ranking.clearChoice { return site }
        let hostName = answers.routes.first ?? ""
        let targets = ranking.sites.map(\.target).unique.prefix(10).joined(separator: ", ")
        let candidates = targets.isEmpty ? "The Compose file names no HTTP port." : "Candidates: \(targets)."
        let question = Question(text: "Which SERVICE:PORT serves \(hostName)? \(candidates) (Enter for none):")
        for _ in 1...3 {
            let answer: String = answers.ask(question).filter { !$0.isWhitespace }
            if answer.isEmpty { break }
            if let site = ranking.sites.first(where: { $0.target == answer || $0.service == answer }) { return site }
            if let port = answer.bytes(after: ":").flatMap(Names.port) {
                return ForeignRoute(service: answer.bytes(before: ":"), port: port)
            }
        }
        for given in answers.routes {
            decisions.append(
                "\(given) has no route, because it is unclear which service serves the pages. \(candidates) "
                    + "Set `routes: { \(given): SERVICE:PORT }` for \(spec.name) in the estate file, "
                    + "or pass `--route \(given)=SERVICE:PORT` when you add a stack."
            )
        }
        answers.routes = []
        return nil
    }

    /// Warns about every routed stack, because a Compose file does not show whether the application has an installer.
    func warnAboutInstaller() {
        let protected: [String] = (estate.edge.cloudflare?.protected ?? []).map(\.hostName)
        let exposed = spec.routes.first { route in
            let isGuarded = spec.routes.contains { $0.options.isGuarded && $0.key.covers(route.key) }
            return !isGuarded && !protected.contains(route.hostName)
        }
        guard let route = exposed else { return }
        let offer = canHaveLogin(route.hostName) ? ", or first give the route a `login`" : ""
        remarks.append(
            "if the application has a web installer, its first visitor becomes the administrator: "
                + "open \(origin(of: route.hostName))\(route.path)/ right after `trivet apply`\(offer)"
        )
    }
}
