import Escaping

/// Accounts for the directives of a site that nginx proxies to a container. A route replaces nginx for such a site.
extension Application {
    mutating func accountForProxy(nginx site: NginxSite) {
        accountForServerBlocks(of: site)
        for directive in site.directivesLostByRoute {
            decide(
                directive,
                "does not move, because a route sends every request for \(site.names[0]) unchanged to the container. "
                    + "If you need it, configure it in the route or in the application."
            )
        }
        for server in site.redirecting {
            let names = server.names.joined(separator: ", ")
            decide(server.directive, "redirects \(names) to this site. Add that redirect to `edge.routes`.")
        }
    }
}

extension NginxSite {
    /// The directives that apply only to local files, or only define something for other directives.
    private static let passiveDirectives: Set = [
        "root", "index", "default_type", "upstream", "limit_req_zone", "limit_conn_zone", "proxy_cache_path",
        "resolver", "log_not_found", "charset",
    ]
    /// The beginnings of the names of directives that tune nginx without changing its responses.
    private static let tuningPrefixes = [
        "server_name", "server_tokens", "sendfile", "tcp_", "keepalive", "gzip", "brotli", "client_", "large_client_",
        "open_file_cache", "fastcgi_", "proxy_buffer", "proxy_busy_", "proxy_request_buffering", "proxy_http_version",
        "proxy_cache_bypass", "proxy_max_temp_", "proxy_temp_", "reset_timedout_connection",
    ]
    /// The request headers that the edge sets or passes on, with the nginx values that have the same effect.
    private static let edgeHeaders: [String: [String]] = [
        "host": ["$host", "$http_host", "$server_name"], "x-forwarded-host": ["$host", "$http_host", "$server_name"],
        "x-real-ip": ["$remote_addr"], "x-forwarded-for": ["$remote_addr", "$proxy_add_x_forwarded_for"],
        "x-forwarded-proto": ["$scheme", "https"], "upgrade": ["$http_upgrade"],
        "connection": ["", "upgrade", "keep-alive", "$connection_upgrade", "$http_connection"],
    ]

    /// Every directive that is not known to be irrelevant when a route replaces nginx.
    fileprivate var directivesLostByRoute: [NginxDirective] {
        let locations = server.rules.named("location")
        let lost = (shared + server.rules).flatMap { directive -> [NginxDirective] in
            guard directive.name == "location" else { return isCoveredByRoute(directive) ? [] : [directive] }
            return forwardsUnchanged(directive) ? directive.children.filter { !isCoveredByRoute($0) } : [directive]
        }
        // Without `location /`, nginx itself responds to the remaining paths, and the container never saw them.
        let coversAllPaths = locations.contains { $0.arguments == ["/"] || $0.arguments == ["^~", "/"] }
        return coversAllPaths ? lost : lost + [server.directive]
    }

    /// Whether a location sends its requests to the routed port, in plain HTTP and with the same path.
    private func forwardsUnchanged(_ location: NginxDirective) -> Bool {
        guard let pass = location.children.named("proxy_pass").first else { return false }
        let path = pass.value.trimmingBytePrefix("http://\(Self.target(of: pass))")
        return ["", "$request_uri", location.arguments.last ?? ""].contains(path)
            && backends(of: pass).allSatisfy { Self.localPort($0) == ports.first }
    }

    private func isCoveredByRoute(_ directive: NginxDirective) -> Bool {
        let name = directive.name
        switch name {
        case "proxy_pass": return true
        case "proxy_redirect", "proxy_cache", "auth_basic": return directive.value == "off"
        case "proxy_set_header":
            let value = (directive.arguments.last ?? "").lowercased()
            return Self.edgeHeaders[directive.value.lowercased()]?.contains(value) ?? false
        default:
            let isTuning = name.hasSuffix("_timeout") || name.containsBytes("_hash_")
            return isTuning || directive.isProvidedByEstate || directive.isTable
                || Self.passiveDirectives.contains(name) || NginxContainer.realIPDirectives.contains(name)
                || Self.tuningPrefixes.contains(where: name.hasBytePrefix)
        }
    }
}
