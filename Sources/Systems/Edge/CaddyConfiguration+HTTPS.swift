import Estate

/// The redirects from plain HTTP to HTTPS. See docs/internals/edge.md, "The redirect to HTTPS".
extension CaddyConfiguration {
    /// - Parameter certified: the names that have a certificate, or will get one.
    static func redirectsToHTTPS(_ table: RoutingTable, certified: [String], _ wayIn: IngressSettings) -> [Route] {
        let plain = plainRequests(ServedRoute.all(in: table), consoleName: wayIn.consoleName)
        return consoleRedirect(wayIn) + redirects(certified, except: plain) + tunnelRedirect(wayIn, except: plain)
    }

    /// Matches the requests for the routes with `http: true`, but not those for a more specific route without it.
    private static func plainRequests(_ sites: [ServedRoute], consoleName: String?) -> [Match] {
        func isPlain(_ site: ServedRoute) -> Bool { site.options.servesHTTP == true && site.options.login == nil }
        return sites.enumerated().filter { isPlain($0.element) }.map { index, site in
            let earlier = sites.prefix(index).filter { !isPlain($0) && site.key.matches(name: $0.key.name) }
            var exceptions: [Match] = earlier.map(requests)
            if let consoleName, site.key.matches(name: consoleName) { exceptions.append(Match(host: [consoleName])) }
            var match = requests(for: site)
            if !exceptions.isEmpty { match.not = exceptions }
            return match
        }
    }

    /// Redirects the console to HTTPS, so that logins never use plain HTTP. Behind the tunnel, every request
    /// arrives as plain HTTP, so ``tunnelRedirect(_:except:)`` decides instead.
    private static func consoleRedirect(_ wayIn: IngressSettings) -> [Route] {
        guard let name = wayIn.consoleName, wayIn.acme != nil || wayIn.internalNames.contains(name) else { return [] }
        return [Route(handle: [toHTTPS], match: [.init(host: [name])], terminal: true)]
    }

    private static let toHTTPS = redirection(to: "https://{http.request.host}", status: 308)

    /// Redirects public clients to HTTPS for these names. Applications on private networks can still use plain HTTP.
    private static func redirects(_ names: [String], except plain: [Match]) -> [Route] {
        guard !names.isEmpty else { return [] }
        return [
            Route(
                handle: [toHTTPS],
                match: matches(of: names, except: [.init(remote: .init(ranges: privateRanges))] + plain),
                terminal: true
            )
        ]
    }

    /// Redirects the tunnel's visitors who reached Cloudflare over plain HTTP. Trivet's own probes also come from the
    /// loopback address and name a scheme, but they never pass Cloudflare, which adds `Cf-Ray`.
    private static func tunnelRedirect(_ wayIn: IngressSettings, except plain: [Match]) -> [Route] {
        guard wayIn.hasTunnel else { return [] }
        let probe = Match(not: [Match(header: ["Cf-Ray": ["*"]])], header: [EdgePages.probeHeader: ["*"]])
        let visitor = Match(
            not: [probe] + plain,
            remote: .init(ranges: [loopback]),
            header: ["X-Forwarded-Proto": ["http"]]
        )
        return [Route(handle: [toHTTPS], match: [visitor], terminal: true)]
    }
}
