import Escaping
import Estate
import Import

/// The virtual hosts that serve one site, with the server-wide directives that they inherit.
struct ApacheSite: Equatable {
    struct VirtualHost: Equatable {
        var section: ApacheDirective

        var directives: [ApacheDirective] { section.children ?? [] }

        /// The host names, including wildcards and names that cannot become a route.
        var allNames: [String] {
            let written = directives.named("servername") + directives.named("serveralias")
            return written.flatMap(\.arguments).map { ($0.bytes(after: "://") ?? $0).bytes(before: ":").lowercased() }
        }

        var names: [String] { allNames.filter { Names.isHostName($0) && $0.contains(".") }.unique }

        var root: String? { directives.named("documentroot").last?.neededPath }

        var usesTLS: Bool {
            directives.named("sslengine", "gnutlsenable").last.map { $0.arguments.first?.lowercased() == "on" }
                ?? !directives.named("sslcertificatefile").isEmpty
        }

        /// The local ports to which the virtual host proxies HTTP requests.
        var ports: [Int] {
            directives.flattened.named("proxypass").flatMap(\.arguments).compactMap { address -> Int? in
                let parts = address.splitBytes(atAnyOf: ":/")
                guard parts.count > 2, parts[0] != "fcgi", ["127.0.0.1", "localhost"].contains(parts[1]) else {
                    return nil
                }
                return Int(parts[2])
            }.unique
        }

        var passesRequestsOn: Bool {
            !directives.flattened.named("proxypass", "proxypassmatch", "wsgiscriptalias").isEmpty
        }

        var redirectsToHTTPS: Bool {
            let everything = ["/", "^", ".*", "(.*)", "^(.*)$", "^/(.*)", "^/(.*)$", "^/?(.*)", "^/?(.*)$"]
            return directives.named("redirect", "redirectpermanent", "redirectmatch", "rewriterule").contains { rule in
                rule.argumentText.containsBytes("https://") && rule.arguments.contains(where: everything.contains)
            }
        }
    }

    /// The virtual host for HTTPS if there is one, and otherwise the one for HTTP.
    var main: VirtualHost
    /// The virtual host for HTTP, if `main` is the one for HTTPS.
    var plainTwin: VirtualHost?
    /// Further virtual hosts that share a name with `main`.
    var duplicates: [VirtualHost]
    /// The virtual hosts of all other sites.
    var neighbours: [VirtualHost]
    var global: [ApacheDirective]

    static func all(of old: OldServer) -> [ApacheSite] {
        let configuration = configuration(of: old)
        let global = configuration.filter { $0.key != "virtualhost" }
        let hosts = configuration.named("virtualhost").map { VirtualHost(section: $0) }
        let names = hosts.map { Set($0.names) }
        let serving = hosts.indices.filter { hosts[$0].root != nil || hosts[$0].passesRequestsOn }
        var taken: Set<String> = []
        var sites: [ApacheSite] = []
        for index in serving.filter({ hosts[$0].usesTLS }) + serving {
            guard !names[index].isEmpty, taken.isDisjoint(with: names[index]) else { continue }
            taken.formUnion(names[index])
            let unrelated = hosts.indices.filter { names[$0].isDisjoint(with: names[index]) }
            let related = hosts.indices.filter { $0 != index && !names[$0].isDisjoint(with: names[index]) }
            let twin = related.first { hosts[index].usesTLS && !hosts[$0].usesTLS }
            sites.append(
                ApacheSite(
                    main: hosts[index],
                    plainTwin: twin.map { hosts[$0] },
                    duplicates: related.filter { $0 != twin }.map { hosts[$0] },
                    neighbours: unrelated.map { hosts[$0] },
                    global: global
                )
            )
        }
        return sites
    }

    /// Describes the virtual hosts that belong to no site, for the report.
    static func leftovers(of old: OldServer) -> [String] {
        guard old.found["web"]?["apache-fault"] == nil else {
            return ["all Apache sites: the configuration is invalid. Run `apache2ctl -t` there, fix it and adopt again"]
        }
        let adopted = Set(all(of: old).flatMap(\.main.names))
        let hosts = configuration(of: old).named("virtualhost").map { VirtualHost(section: $0) }
        return hosts.filter { adopted.isDisjoint(with: $0.names) }.map { host -> String in
            if let name = host.names.first {
                return "the Apache site \(name), which has no `DocumentRoot`: add its redirects under `edge.routes`"
            }
            let place = host.root ?? host.section.file
            return "Apache's default site in \(place): to move it, give it a `ServerName` and adopt again"
        }.unique
    }

    /// Returns the whole configuration, without the directives by which Trivet forwards a site that has moved.
    private static func configuration(of old: OldServer) -> [ApacheDirective] {
        ApacheDirective.parse(old.found["web"]?["apache"] ?? "").rewritten {
            Paths.isWithin($0.file, "/etc/trivet-moving") ? nil : $0
        }
    }

    /// The directives of the site's own virtual hosts.
    var own: [ApacheDirective] { main.directives + (plainTwin?.directives ?? []) }

    /// Whether a rule restricts access to the site's URLs. Server-wide rules for files do not apply to a proxy.
    var restricts: Bool { (main.directives + globalURLSections).flattened.contains(where: \.restrictsAccess) }

    /// The server-wide sections that apply to URLs, except for those that guard Apache's own status pages.
    var globalURLSections: [ApacheDirective] {
        global.named("location", "locationmatch", "proxy", "proxymatch", "if", "elseif", "else").filter {
            ($0.children ?? []).named("sethandler").isEmpty
        }
    }

    var accessLogs: [String] {
        let logs = main.directives.named("customlog", "transferlog")
        return (logs.isEmpty ? global.named("customlog", "transferlog") : logs).compactMap(\.logFile).unique
    }
}
