import EngineTypes
import Estate

/// The Caddy routes that deny outside access to private resources. They precede any route that proxies to another host,
/// because that host would treat the request as internal.
extension CaddyConfiguration {
    static let loopback = "127.0.0.0/8"

    /// Hides volumes' snapshots, applications' metrics, private names, and names that need a login at Cloudflare.
    static func guards(_ wayIn: IngressSettings, _ table: RoutingTable) -> [Route] {
        let login = [hiddenSnapshots] + refusal(of: wayIn.protectedNames, by: loginRequired, exceptFrom: [loopback])
        guard wayIn.isPublic else { return login }
        let near = (wayIn.hasTunnel ? [] : [loopback]) + (wayIn.inside.map { [$0] } ?? [])
        return login + refusal(of: wayIn.internalNames, by: unknownName.handle, exceptFrom: near)
            + [hiddenMetrics(table, exceptFrom: wayIn.inside)]
    }

    /// The access rules for traffic forwarded by a server being migrated. It is untrusted, although it comes from the
    /// loopback address.
    ///
    /// - Parameter table: the routes that the server may request. Other names get 421, which tells `trivet move` that
    ///   the edge is not ready.
    static func oldServerGuards(_ wayIn: IngressSettings, _ table: RoutingTable) -> [Route] {
        let names = Set(table.routes.map(\.key.name)).sorted()
        let otherNames = Route(
            handle: [plain(status: 421, body: "This name is not forwarded from an old server.\n")],
            match: names.isEmpty ? nil : [.init(not: [.init(host: names)])],
            terminal: true
        )
        let noProbe = Handler("headers", ["request": ["delete": list([EdgePages.probeHeader])]])
        let first: [Route] = [otherNames, hiddenSnapshots, Route(handle: [noProbe])]
        return first + refusal(of: wayIn.protectedNames, by: loginRequired, exceptFrom: [])
            + refusal(of: wayIn.internalNames, by: unknownName.handle, exceptFrom: [])
            + [hiddenMetrics(table, exceptFrom: nil)]
    }

    /// Removes forwarding headers that a client could forge. See docs/internals/security.md, "The visitor's address".
    ///
    /// A proxy on the loopback address appends the address that it saw to `X-Forwarded-For`, so only the last entry is
    /// trustworthy. Any other peer is itself the visitor.
    static var withoutForgedHeaders: Route {
        let changes: JSONValue = [
            // The placeholder joins multiple X-Forwarded-For lines into one value.
            "set": [
                "X-Forwarded-For": ["{http.request.header.X-Forwarded-For}"],
                "X-Real-IP": ["{http.request.remote.host}"],
            ],
            // Delete the spellings with underscores too, because CGI, PHP and WSGI treat them as the same header.
            "delete": [
                "X-Forwarded-Host", "X_Forwarded*", "X-Forwarded_*", "X_Real_IP", "X-Real_IP", "X_Real-IP",
                // Applications take `Remote-User` and `Remote-Groups` as proof of a login.
                "Remote*",
            ],
            "replace": [
                "X-Forwarded-For": [["search_regexp": #"^.*,\s*"#, "replace": ""]],
                // Rename X-Forwarded-* entries in `Connection`. Caddy drops any header listed there, which would let a
                // client appear to come from the loopback address.
                "Connection": [["search_regexp": "(?i)x-forwarded-", "replace": "x-ignored-"]],
                // After an upgrade to HTTP/2, a client could send the service any host name, path and header.
                "Upgrade": [substitution(of: "(?i)^.*(h2|http/).*$")],
            ],
        ]
        return Route(handle: [Handler("headers", ["request": changes])])
    }

    /// Takes the visitor's address from a proxy on the loopback address. It must follow ``withoutForgedHeaders``.
    static var visitorBehindProxy: Route {
        let isAddress: JSONValue = ["X-Forwarded-For": ["pattern": "^[0-9A-Fa-f:.]+$"]]
        let changes: JSONValue = ["set": ["X-Real-IP": ["{http.request.header.X-Forwarded-For}"]]]
        let match = Route.Match(remote: .init(ranges: [loopback]), headerPatterns: isAddress)
        return Route(handle: [Handler("headers", ["request": changes])], match: [match])
    }

    /// The headers that tell an application the visitor's address. Caddy's proxy sets them after it has appended its
    /// peer to `X-Forwarded-For` and dropped the headers that `Connection` lists.
    static var visitorHeaders: JSONValue {
        let address: JSONValue = ["{http.request.header.X-Real-IP}"]
        return ["request": ["set": ["X-Forwarded-For": address, "X-Real-IP": address]]]
    }

    /// A web server that serves a volume would also serve its deleted files, from CephFS's `.snap` directories.
    private static var hiddenSnapshots: Route {
        let match = Route.Match(pathPattern: ["pattern": #"/\.snap(/|;|$)"#])
        return Route(handle: [plain(status: 404, body: "Snapshots are not served.\n")], match: [match], terminal: true)
    }

    private static var loginRequired: [Handler] {
        [plain(status: 403, body: "This name is reached through Cloudflare alone, after a login there.\n")]
    }

    private static func refusal(of names: [String], by handlers: [Handler], exceptFrom ranges: [String]) -> [Route] {
        guard !names.isEmpty else { return [] }
        let admitted = ranges.isEmpty ? nil : [Route.Match(remote: .init(ranges: ranges))]
        return [Route(handle: handlers, match: matches(of: names, except: admitted), terminal: true)]
    }

    /// In a list of more than 100 names, Caddy 2.6.2 would miss a name in upper case.
    static func matches(of names: [String], except others: [Match]?) -> [Match] {
        stride(from: 0, to: names.count, by: 100).map {
            Match(host: Array(names.dropFirst($0).prefix(100)), not: others)
        }
    }

    private static func hiddenMetrics(_ table: RoutingTable, exceptFrom range: String?) -> Route {
        let inside = range.map { [Route.Match(remote: .init(ranges: [$0]))] }
        let named = table.routes.compactMap { route -> Match? in
            var paths: [String] = route.metrics.map { [$0] } ?? []
            if table.rules.options(of: route.host).stripsPath == true {
                paths.append(RoutingTable.metrics)
                paths = paths.map { route.key.path + $0 }
            }
            return paths.isEmpty ? nil : Match(host: [route.key.name], not: inside, path: paths.flatMap(forms))
        }
        return Route(
            handle: [plain(status: 404, body: "Metrics are read inside the private network alone.\n")],
            match: [.init(not: inside, path: forms(of: RoutingTable.metrics))] + named,
            terminal: true
        )
    }

    /// Returns patterns for a path and its variants, which many applications treat as the same path.
    private static func forms(of path: String) -> [String] { ["", "/*", ".*", ";*"].map { path + $0 } }
}
