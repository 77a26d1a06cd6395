import EngineTypes
import FoundationEssentials

/// The whole configuration of a host's Caddy, made of the routing table and the certificates.
///
/// Loading a configuration makes Caddy close its clients' idle connections, and a request that is just then under way
/// on one of them is lost. Therefore tasks come and go without a load: Caddy asks the agent for the tasks of a route as
/// an SRV record (`EdgeResolver`), again for each attempt, so that a request that finds no task waits for the next one.
/// Only when routes themselves come or go is Caddy reloaded.
/// See docs/internals/edge.md, "Retries".
package enum CaddyConfiguration {
    /// JSON with sorted keys: equal routes give equal text, whatever tasks they have.
    ///
    /// - Parameter forwardedStacks: the stacks whose visitors an old server forwards to this host.
    package static func render(
        _ table: RoutingTable,
        port: Int,
        resolverPort: Int,
        adminSocket: String = "/run/caddy/admin.sock",
        wayIn: WayIn = WayIn(),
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
                guards + challenges(certificates) + own(console) + securely(wayIn)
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
        // Each attempt for a route without a task would be a line of the log.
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
        _ wayIn: WayIn,
        _ certificates: EdgeCertificates
    ) -> Server {
        var secure = server(at: ":443", table, routes)
        secure.connectionPolicies = [ConnectionPolicy()]
        if certificates.source == .here {
            secure.automaticHTTPS = AutomaticHTTPS(disable: false, disableRedirects: true, skip: wayIn.internalNames)
        }
        return secure
    }

    /// Updates are judged by it, since Caddy's metrics do not tell routes apart. It lies in memory, and says nothing of visitors.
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

    /// At every name: no application has a path with this token.
    private static func hooks(_ token: String?) -> [Route] {
        guard let paths = token.map(EdgeSystem.hooks) else { return [] }
        return [Route(handle: [console], match: [.init(path: [paths.outside, paths.registry])], terminal: true)]
    }

    /// What is asked for behind the guards, by HTTP and HTTPS alike.
    private static func served(_ table: RoutingTable, _ resolverPort: Int, _ wayIn: WayIn) -> [Route] {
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
            // Whoever connects and says nothing, or little, takes others no room for long. A body may take its time: uploads and
            // streams go on for hours.
            maxHeaderBytes: 65536,
            readHeaderTimeout: "10s",
            routes: [withoutForgedHeaders] + routes
        )
    }

    /// Requests that may be tried again, because they change nothing.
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
            // Where nobody answers the question, no task is asked: the address of a minute ago may be another service's. Nobody
            // listens here, so the question is put again.
            upstreams: [Upstream(dial: "127.0.0.1:1")],
            loadBalancing: .init(
                // A failed dial is tried again, since nothing was sent; but not with a body, which this Caddy loses with the
                // first dial (caddyserver/caddy#7546). Once a request may have reached the task, only what changes nothing.
                retryMatch: [.init(method: reads)],
                selectionPolicy: .init(policy: "round_robin"),
                tryDuration: "15s",
                tryInterval: "100ms"
            ),
            // A kept connection to a host that lost its power swallows requests until TCP gives up, and one that a
            // task closes as it ends loses a POST. A fresh dial fails at once and is tried elsewhere; hosts of one network
            // answer one within a millisecond, so a host that has just lost its power costs a request no more than this. What
            // cannot be tried elsewhere outlasts a lost packet, and an agent that restarts before it has told the address.
            transport: .init(
                dialTimeout: isRead ? "250ms" : "5s",
                keepAlive: Disabled.KeepAlive(),
                protocol: "http",
                resolver: resolver
            ),
            // The connector and an old server that forwards come from there, and say truly who asked, and how.
            trustedProxies: ["127.0.0.0/8"]
        )
        return Route(
            handle: [handler],
            match: [.init(host: [route.host], method: isRead ? reads : nil)],
            terminal: true
        )
    }

    /// Of a service that somebody paused, so that no visitor waits for a task.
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

    /// What Caddy says itself when it has tried long enough: no task, or none that takes connections.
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

    /// Questions of a certificate's authority, sent on to the host that orders.
    private static func challenges(_ certificates: EdgeCertificates) -> [Route] {
        guard case .host(let address) = certificates.source else { return [] }
        let handler = Handler(handler: "reverse_proxy", upstreams: [Upstream(dial: "\(address):80")])
        return [Route(handle: [handler], match: [.init(path: ["/.well-known/acme-challenge/*"])], terminal: true)]
    }

    /// What the estate's containers ask of Trivet itself, at the address that every host has.
    private static func own(_ address: String?) -> [Route] {
        guard let address else { return [] }
        let match = Route.Match(host: [address], path: relayed, remote: .init(ranges: privateRanges))
        return [Route(handle: [console], match: [match], terminal: true)]
    }

    /// The console for people.
    private static func pages(_ name: String?) -> [Route] {
        guard let name else { return [] }
        let match = Route.Match(host: [name], not: [.init(path: relayed)])
        return [Route(handle: [console], match: [match], terminal: true)]
    }

    private static let relayed = ["/heartbeat/*", "/prometheus/*"]
    /// Strangers who send a byte a minute keep Caddy waiting, which has room for them.
    private static let console = Handler(
        handler: "reverse_proxy",
        upstreams: [Upstream(dial: "unix/\(ConsoleSystem.socket)")],
        buffersRequests: true,
        longestBuffer: 65536
    )

    /// Nobody logs in over plain HTTP, but behind the tunnel, whose other end speaks HTTPS.
    private static func securely(_ wayIn: WayIn) -> [Route] {
        guard let name = wayIn.consoleName, wayIn.acme != nil || wayIn.internalNames.contains(name) else { return [] }
        return [Route(handle: [toHTTPS], match: [.init(host: [name])], terminal: true)]
    }

    private static let toHTTPS = Handler(
        handler: "static_response",
        statusCode: 308,
        headers: ["Location": ["https://{http.request.host}{http.request.uri}"]]
    )

    /// Strangers are served by plain HTTP only until a name's first certificate has come. Applications go on asking each other so.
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

    static func plain(status: Int, body: String, headers: [String: [String]] = [:]) -> Handler {
        let type = ["Content-Type": ["text/plain; charset=utf-8"], "Cache-Control": ["no-store"]]
        return Handler(
            handler: "static_response",
            statusCode: status,
            body: body,
            headers: headers.merging(type) { first, _ in first }
        )
    }
}
