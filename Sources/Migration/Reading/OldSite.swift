import Escaping

/// A site that Apache or nginx serves or proxies on the old server. Exactly one of the two properties is set.
struct OldSite {
    var apache: ApacheSite?
    var nginx: NginxSite?

    static func all(of old: OldServer) -> [OldSite] {
        let apache = ApacheSite.all(of: old).map { OldSite(apache: $0) }
        let nginx = NginxSite.all(of: old).map { OldSite(nginx: $0) }
        var taken: Set<String> = []
        return (apache + nginx).filter { site in
            guard taken.isDisjoint(with: site.names) else { return false }
            taken.formUnion(site.names)
            return true
        }
    }

    /// The web server's unit: `apache2` or `nginx`.
    var server: String { nginx == nil ? "apache2" : "nginx" }

    /// The host names. There is at least one.
    var names: [String] { nginx?.names ?? apache?.main.names ?? [] }

    /// The first part of the site's name, without `www`.
    var label: String { names[0].trimmingBytePrefix("www.").bytes(before: ".") }

    var root: String? { nginx?.root ?? apache?.main.root }

    /// The local ports to which the site proxies requests.
    var ports: [Int] { nginx?.ports ?? apache?.main.ports ?? [] }

    /// Whether the site serves its pages over plain HTTP, instead of redirecting to HTTPS.
    var servesPlainHTTP: Bool {
        if let nginx {
            return ([nginx.server] + nginx.twins).contains { $0.servesPlainHTTP && $0.sources == nginx.server.sources }
        }
        guard let apache, let plain = apache.main.usesTLS ? apache.plainTwin : apache.main else { return false }
        return !plain.redirectsToHTTPS && plain.root == apache.main.root && plain.ports == apache.main.ports
    }

    /// Whether the site restricts access by password, IP address or client certificate.
    var restricts: Bool { nginx?.restricts ?? apache?.restricts ?? false }
}
