import EngineTypes
import FoundationEssentials

/// Renders the complete Caddy configuration of a host from the routing table and the certificates.
///
/// A reload closes idle client connections, which loses any request that is just being sent on one. Caddy is therefore
/// reloaded when routes change, but not when tasks do. For each attempt, it looks up the route's tasks as SRV records
/// from `EdgeResolver`, so a request that finds no task waits for the next one.
/// See docs/internals/edge.md, "Retries".
package enum CaddyConfiguration {
    /// Returns JSON with sorted keys, so the same routes always produce the same text, regardless of their tasks.
    ///
    /// - Parameter forwardedStacks: the stacks whose traffic a server being migrated forwards to this host.
    package static func render(
        _ table: RoutingTable,
        port: Int,
        resolverPort: Int,
        adminSocket: String = "/run/caddy/admin.sock",
        wayIn: IngressSettings = IngressSettings(),
        certificates: EdgeCertificates = EdgeCertificates(),
        console: String? = nil,
        updateToken: String? = nil,
        forwardedStacks: Set<String> = []
    ) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .prettyPrinted, .withoutEscapingSlashes]
        let guards = hooks(updateToken) + Self.guards(wayIn, table)
        let served = Self.served(table, resolverPort, wayIn)
        var servers = [
            "edge": server(
                at: ":\(port)",
                table,
                guards + challenges(certificates) + internalAPIRoutes(console) + consoleRedirect(wayIn)
                    + redirects((certificates.led ?? certificates.names).sorted())
                    + served
            )
        ]
        if wayIn.isSecure { servers["secure"] = secure(table, guards + served, wayIn, certificates) }
        if !forwardedStacks.isEmpty {
            var moved = table
            moved.routes.removeAll { !forwardedStacks.contains($0.stack) }
            let routes =
                oldServerGuards(wayIn, moved) + challenges(certificates) + Self.served(moved, resolverPort, wayIn)
            servers["moving"] = server(at: OldServerLinks.listener, moved, routes)
        }
        // Exclude the proxy's logs, which would get a line for every retry of a route without tasks.
        var logs = ["default": Logging.Log(exclude: ["http.handlers.reverse_proxy", "http.log.error"], level: "WARN")]
        if updateToken != nil {
            for name in servers.keys { servers[name]?.logs = [:] }
            logs["default"]?.exclude?.append("http.log.access")
            logs["errors"] = errorLog
        }
        let document = Document(
            admin: Admin(listen: "unix/\(adminSocket)"),
            apps: Apps(
                http: HTTP(gracePeriod: "30s", servers: servers),
                tls: wayIn.isSecure ? TLS(wayIn, certificates) : nil
            ),
            logging: Logging(logs: logs),
            storage: wayIn.acme == nil ? nil : Storage(root: EdgeSystem.certificateStore)
        )
        return String(decoding: try encoder.encode(document), as: UTF8.self) + "\n"
    }

    private static func secure(
        _ table: RoutingTable,
        _ routes: [Route],
        _ wayIn: IngressSettings,
        _ certificates: EdgeCertificates
    ) -> Server {
        var secure = server(at: ":443", table, routes)
        secure.connectionPolicies = [ConnectionPolicy()]
        if certificates.source == .here {
            secure.automaticHTTPS = AutomaticHTTPS(disable: false, disableRedirects: true, skip: wayIn.internalNames)
        }
        return secure
    }

    /// Caddy's log of failed requests, which shows whether an image update has broken a route. Caddy's metrics cannot
    /// show that, because they do not distinguish routes. The log is kept in memory and contains no client data.
    private static var errorLog: Logging.Log {
        let dropped =
            ["headers", "remote_ip", "client_ip", "remote_port", "uri", "tls", "proto"].map { "request>\($0)" } + [
                "resp_headers", "user_id",
            ]
        return Logging.Log(
            include: ["http.log.access"],
            level: "ERROR",
            writer: [
                "output": "file", "filename": .string(EdgeSystem.errorLog), "roll_size_mb": 4, "roll_keep": 1,
                "roll_gzip": false,
            ],
            encoder: [
                "format": "filter", "wrap": ["format": "json"],
                "fields": .object(dropped.reduce(into: [:]) { $0[$1] = ["filter": "delete"] }),
            ]
        )
    }

    /// The route for the update webhooks. It matches every host name, since no application has a path with this token.
    private static func hooks(_ token: String?) -> [Route] {
        guard let paths = token.map(EdgeSystem.hooks) else { return [] }
        return [Route(handle: [console], match: [.init(path: [paths.outside, paths.registry])], terminal: true)]
    }

    /// The console and application routes that follow the access rules, for both HTTP and HTTPS.
    private static func served(_ table: RoutingTable, _ resolverPort: Int, _ wayIn: IngressSettings) -> [Route] {
        let resolver = Resolver(addresses: ["udp/127.0.0.1:\(resolverPort)"])
        let routes = table.routes.flatMap { route in
            route.isPaused == true
                ? [paused(route)]
                : [true, false].map { Self.route(route, resolver, isRead: $0) }
        }
        return pages(wayIn.consoleName) + routes + [unknownName]
    }

    private static func server(at address: String, _ table: RoutingTable, _ routes: [Route]) -> Server {
        Server(
            automaticHTTPS: AutomaticHTTPS(),
            errors: .init(routes: table.routes.map(noTask)),
            idleTimeout: "2m",
            listen: [address],
            // Limit the headers, so that slow or idle clients cannot tie up resources. Bodies have no timeout, because
            // uploads and streams can last for hours.
            maxHeaderBytes: 65536,
            readHeaderTimeout: "10s",
            routes: [withoutForgedHeaders, visitorBehindProxy] + routes
        )
    }

    /// The HTTP methods that are safe to retry, because they change nothing.
    private static let reads = ["GET", "HEAD", "OPTIONS"]

    private static func route(
        _ route: RoutingTable.Route,
        _ resolver: Resolver,
        isRead: Bool
    ) -> Route {
        let handler = Handler(
            handler: "reverse_proxy",
            dynamicUpstreams: .init(
                name: EdgeNames.record(of: route.host),
                refresh: "200ms",
                resolver: resolver,
                source: "srv"
            ),
            // If the DNS lookup fails, dial a closed port so that Caddy retries the lookup. A stale task address might
            // belong to another service by now.
            upstreams: [Upstream(dial: "127.0.0.1:1")],
            loadBalancing: .init(
                // Failed dials are retried, since nothing was sent. Requests with a body are the exception, because
                // this Caddy version loses the body (caddyserver/caddy#7546). Once a request may have reached the task,
                // only safe methods are retried.
                retryMatch: [.init(method: reads)],
                selectionPolicy: .init(policy: "round_robin"),
                tryDuration: "15s",
                tryInterval: "100ms"
            ),
            // Keep-alive is off. A pooled connection to a dead host swallows requests until TCP times out, and one that
            // a stopping task closes loses a POST. A new dial fails fast and is retried elsewhere. Hosts on one network
            // connect within a millisecond, so reads use a short timeout. Other requests cannot be retried, so their
            // timeout allows for a lost packet or an agent restart during the lookup.
            transport: .init(
                dialTimeout: isRead ? "250ms" : "5s",
                keepAlive: Disabled.KeepAlive(),
                protocol: "http",
                resolver: resolver
            ),
            // cloudflared and servers being migrated connect over loopback, and their forwarding headers are trusted.
            trustedProxies: ["127.0.0.0/8"],
            headers: visitorHeaders
        )
        return Route(
            handle: [handler],
            match: [.init(host: [route.host], method: isRead ? reads : nil)],
            terminal: true
        )
    }

    /// The route for a paused service. It responds with 503 immediately, so that clients do not wait for a task.
    private static func paused(_ route: RoutingTable.Route) -> Route {
        Route(
            handle: [plain(status: 503, body: "\(subject(route)) is paused.\n")],
            match: [.init(host: [route.host])],
            terminal: true
        )
    }

    private static func subject(_ route: RoutingTable.Route) -> String {
        let stack = route.stack.isEmpty ? "" : " of the stack \(route.stack)"
        let prefix = route.stack + "_"
        let service = route.service.hasPrefix(prefix) ? String(route.service.dropFirst(prefix.count)) : route.service
        return "The service \(service)\(stack)"
    }

    /// The error page that Caddy serves when its retries have found no task that accepts connections.
    private static func noTask(_ route: RoutingTable.Route) -> Route {
        let body = "\(subject(route)) has no healthy task at the moment.\n"
        let match = Route.Match(
            expression: "{http.error.status_code} >= 502 && {http.error.status_code} <= 504",
            host: [route.host]
        )
        return Route(
            handle: [plain(status: 503, body: body, headers: ["Retry-After": ["2"]])],
            match: [match],
            terminal: true
        )
    }

    static var unknownName: Route {
        Route(handle: [plain(status: 404, body: "No route leads from this host name to a service.\n")])
    }

    /// The route that forwards ACME HTTP challenges to the host that obtains certificates.
    private static func challenges(_ certificates: EdgeCertificates) -> [Route] {
        guard case .host(let address) = certificates.source else { return [] }
        let handler = Handler(handler: "reverse_proxy", upstreams: [Upstream(dial: "\(address):80")])
        return [Route(handle: [handler], match: [.init(path: ["/.well-known/acme-challenge/*"])], terminal: true)]
    }

    /// The route for job heartbeats and Prometheus queries from containers. They are sent to the service address, an
    /// internal IP address that is the same on every host.
    private static func internalAPIRoutes(_ address: String?) -> [Route] {
        guard let address else { return [] }
        let match = Route.Match(host: [address], path: relayed, remote: .init(ranges: privateRanges))
        return [Route(handle: [console], match: [match], terminal: true)]
    }

    /// The route for the web console's pages.
    private static func pages(_ name: String?) -> [Route] {
        guard let name else { return [] }
        let match = Route.Match(host: [name], not: [.init(path: relayed)])
        return [Route(handle: [console], match: [match], terminal: true)]
    }

    private static let relayed = ["/heartbeat/*", "/prometheus/*"]
    /// Proxies to the console process. Caddy buffers requests, because it copes better with deliberately slow clients.
    private static let console = Handler(
        handler: "reverse_proxy",
        upstreams: [Upstream(dial: "unix/\(ConsoleSystem.socket)")],
        buffersRequests: true,
        longestBuffer: 65536
    )

    /// Redirects the console to HTTPS, so that logins never use plain HTTP. Behind the tunnel, Cloudflare provides
    /// HTTPS instead.
    private static func consoleRedirect(_ wayIn: IngressSettings) -> [Route] {
        guard let name = wayIn.consoleName, wayIn.acme != nil || wayIn.internalNames.contains(name) else { return [] }
        return [Route(handle: [toHTTPS], match: [.init(host: [name])], terminal: true)]
    }

    private static let toHTTPS = Handler(
        handler: "static_response",
        statusCode: 308,
        headers: ["Location": ["https://{http.request.host}{http.request.uri}"]]
    )

    /// Redirects public clients to HTTPS for names that have a certificate. Applications on private networks can still
    /// use plain HTTP.
    private static func redirects(_ names: [String]) -> [Route] {
        guard !names.isEmpty else { return [] }
        return [
            Route(
                handle: [toHTTPS],
                match: [.init(host: names, not: [.init(remote: .init(ranges: privateRanges))])],
                terminal: true
            )
        ]
    }

    private static let privateRanges = ["10.0.0.0/8", "127.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"]

    static func plain(status: Int, body: String, headers: [String: JSONValue] = [:]) -> Handler {
        let type: [String: JSONValue] = ["Content-Type": ["text/plain; charset=utf-8"], "Cache-Control": ["no-store"]]
        return Handler(
            handler: "static_response",
            statusCode: status,
            body: body,
            headers: JSONValue.object(headers.merging(type) { first, _ in first })
        )
    }
}
