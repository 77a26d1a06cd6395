import Escaping
import Estate

/// An Apache virtual host or nginx server block on the old server.
struct OldSite: Equatable {
    /// The web server: `apache2` or `nginx`.
    var server: String
    /// The directives inside the site's configuration block, without comments.
    var lines: [String]

    static func all(of old: OldServer) -> [OldSite] {
        var sites: [OldSite] = []
        var open = OldSite?.none
        var depth = 0
        for line in old.lines("web", "apache").map({ String($0.drop(while: \.isWhitespace)) })
        where !line.isEmpty && !line.hasPrefix("#") {
            if line.lowercased().hasPrefix("</virtualhost"), let site = open.take() { sites.append(site) }
            open?.lines.append(line)
            if line.lowercased().hasPrefix("<virtualhost") { open = OldSite(server: "apache2", lines: []) }
        }
        let text = old.lines("web", "nginx").map { $0.prefix { $0 != "#" } }.joined(separator: " ").replacingBytes(
            "{",
            with: " {;"
        ).replacingBytes("}", with: ";};")
        for line in text.split(separator: ";").map({ $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") })
        {
            depth += line.hasSuffix("{") ? 1 : line == "}" ? -1 : 0
            if depth == 0, let site = open.take() { sites.append(site) }
            open?.lines.append(line)
            if line == "server {" {
                open = OldSite(server: "nginx", lines: [])
                depth = 1
            }
        }
        // If a site has both an HTTP and an HTTPS block, use the HTTPS one.
        let serving = sites.filter { !$0.names.isEmpty && ($0.root != nil || !$0.ports.isEmpty) }
        return (serving.filter { $0.has("ssl") } + serving).reduce(into: []) { all, site in
            if all.allSatisfy({ Set($0.names).isDisjoint(with: site.names) }) { all.append(site) }
        }
    }

    var names: [String] {
        values("servername", "serveralias", "server_name").map { $0.prefix { $0 != ":" }.lowercased() }.filter {
            Names.isHostName($0) && $0.contains(".")
        }.unique
    }

    var root: String? {
        values("documentroot", "root").first.map { $0.hasByteSuffix("/") ? Paths.directory(of: $0) : $0 }
    }

    /// The local ports to which the site proxies requests.
    var ports: [Int] {
        values("proxypass", "proxy_pass").compactMap { address in
            let parts = address.split { ":/".contains($0) }
            return parts.count > 2 && ["127.0.0.1", "localhost"].contains(parts[1]) ? Int(parts[2]) : nil
        }.unique
    }

    /// Whether the site restricts access by password, IP address or client certificate.
    var restricts: Bool {
        has(
            "authtype",
            "require ip",
            "require host",
            "require local",
            "deny ",
            "auth_basic",
            "auth_request",
            "sslverifyclient",
            "ssl_verify_client"
        )
    }

    func has(_ beginnings: String...) -> Bool {
        lines.contains { beginnings.contains(where: $0.lowercased().hasPrefix) }
    }

    private func values(_ directives: String...) -> [String] {
        lines.map { $0.splitBytes(atAnyOf: " \t\"") }.filter {
            directives.contains($0.first?.lowercased() ?? "")
        }.flatMap { $0.dropFirst() }
    }
}
