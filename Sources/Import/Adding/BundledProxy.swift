import Escaping
import Estate

/// A reverse proxy that a Compose file brings along for HTTPS. Behind the edge, it would redirect every request.
struct BundledProxy {
    /// The proxies that find their sites in the labels or variables of other containers.
    private static let discovering = ["traefik", "nginx-proxy", "caddy-docker-proxy"]
    /// The images that only obtain certificates or write configuration for a proxy.
    static let companions = ["certbot", "acme-companion", "letsencrypt-nginx-proxy-companion", "docker-gen"]

    /// The sites to which the proxy forwards requests.
    let upstreams: [ForeignRoute]
    /// The routes that replace a proxy with several upstreams, or none if its rules cannot be translated exactly.
    let routes: [ForeignRoute]
    /// The reason why the edge cannot replace the proxy, or nil if it can.
    let reasonToKeep: String?

    static func isProxyImage(_ service: ServiceConversion) -> Bool {
        service.isWebServer || service.programName == "https-portal" || discovering.contains(service.programName)
    }

    /// Returns nil if the service is a plain HTTP server, or is itself the application.
    init?(_ service: ServiceConversion, configuration: ProxyConfiguration, others: [ServiceConversion]) {
        let discovers = Self.discovering.contains(service.programName)
        let isCaddyOnHost = service.programName == "caddy" && service.usedNetworks.contains("host")
        let hasTLSPort = service.ports.contains { $0.target == 443 || $0.published == 443 }
        guard !others.isEmpty, discovers || isCaddyOnHost || hasTLSPort || configuration.hasCertificate else {
            return nil
        }
        let found = Self.sites(in: configuration.upstreamWords + Self.arguments(of: service), among: others)
        let hasLabels = others.contains { !$0.foreignRoutes.isEmpty }
        let applications = others.filter { !$0.isSupporting }
        let isObvious = discovers && hasLabels || applications.count == 1 && service.programName == "caddy"
        let mayServeFiles = !discovers && found.isEmpty && Self.mayServeFiles(service, of: applications)
        let translated: [ForeignRoute] = found.count > 1 ? Self.translate(configuration, among: others) : []
        let isComplete = Set(translated.map(\.target)).isSuperset(of: found.map(\.target))
        upstreams = found
        routes = translated
        if configuration.servesFiles || mayServeFiles {
            reasonToKeep = "it serves files or FastCGI"
        } else if configuration.restrictsAccess {
            reasonToKeep = "it restricts access"
        } else if found.count > 1, !isComplete {
            reasonToKeep = "it forwards to several ports by rules that routes cannot express"
        } else {
            reasonToKeep = found.isEmpty && !isObvious ? "Trivet cannot tell where it forwards requests" : nil
        }
    }

    /// Whether a proxy that reads labels may restrict access by settings of its own, which no label shows.
    ///
    /// - Parameter settings: its command, variables, mount points and configuration files.
    static func guardsAllSites(image: String, settings: String) -> Bool {
        let program = Paths.name(of: image.bytes(before: "@")).bytes(before: ":")
        guard discovering.contains(program) else { return false }
        guard program == "traefik" else {
            return settings.containsBytes("htpasswd") || ProxyConfiguration(settings).restrictsAccess
        }
        let lines: [String] = settings.lowercased().splitBytes(at: "\n").map { $0.bytes(before: "#") }
        let words = Set(lines.joined(separator: " ").splitBytes(atAnyOf: " \t\r._-=:,[]{}\"'"))
        let hasGuard = !words.isDisjoint(with: ["middlewares", "basic", "digest", "forward", "whitelist"])
        return hasGuard && words.contains("entrypoints") || !words.isDisjoint(with: ["clientauth", "clientca"])
    }

    private static func translate(_ configuration: ProxyConfiguration, among services: [ServiceConversion])
        -> [ForeignRoute]
    {
        var all = ProxySites.routes(in: configuration.text)
        for index in all.indices where all[index].options.redirect == nil {
            guard let site = sites(in: [all[index].target], among: services).first else { return [] }
            all[index].service = site.service
            all[index].port = site.port
        }
        return all
    }

    /// Returns the words of `caddy reverse-proxy --to …` and of HTTPS-PORTAL's `DOMAINS`.
    private static func arguments(of service: ServiceConversion) -> [String] {
        let command: YAMLValue = service.output["command"] ?? .null
        let line: String = command.text ?? command.items.compactMap(\.text).joined(separator: " ")
        let domains: String = service.output["environment"]?["DOMAINS"]?.text ?? ""
        return "\(line.bytes(after: "--to") ?? "") \(domains)".splitBytes(atAnyOf: " ,=>\n")
    }

    private static func sites(in words: [String], among services: [ServiceConversion]) -> [ForeignRoute] {
        var sites: [ForeignRoute] = []
        for word in words.unique.prefix(100) {
            guard let address = WebAddress(word), address.port != nil || !word.hasByteSuffix(":") else { continue }
            for service in services {
                if address.isLocal, let port = service.published.first(where: { $0.published == address.port }) {
                    sites.append(ForeignRoute(service: service.name, port: port.target))
                } else if service.ownHostNames.contains(address.host), !word.containsBytes("$") {
                    sites.append(ForeignRoute(service: service.name, port: address.port))
                }
            }
        }
        // An nginx `upstream` block is often named after its service, and is referred to without a port.
        let withPort = Set(sites.filter { $0.port != nil }.map(\.service))
        let named = Set(sites.map(\.service))
        for service in services where named.contains(service.name) && !withPort.contains(service.name) {
            sites.append(ForeignRoute(service: service.name, port: service.likelyPort ?? 80))
        }
        return sites.filter { $0.port != nil }.unique
    }

    private static func mayServeFiles(_ proxy: ServiceConversion, of applications: [ServiceConversion]) -> Bool {
        let targets: [String] = proxy.mounts.compactMap { $0["target"]?.text }
        let hasWebRoot = targets.contains { target in
            ["/srv", "/var/www", "/usr/share"].contains { Paths.isWithin(target, $0) }
        }
        return hasWebRoot || applications.contains { $0.speaksFastCGI }
    }
}
