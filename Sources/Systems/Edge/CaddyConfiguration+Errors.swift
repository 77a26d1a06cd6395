import EngineTypes
import Escaping
import Estate

/// Serves the error and maintenance pages. An application's own error responses never take these routes.
extension CaddyConfiguration {
    /// The texts that Caddy sends if a status has no page.
    private static let reasons: [(status: Int, text: String)] = [
        (400, "Bad Request"), (403, "Forbidden"), (404, "Not Found"), (413, "Content Too Large"),
        (503, "Service Unavailable"), (504, "Gateway Timeout"),
    ]

    /// Ends a request with the error page for a status.
    static func failure(_ status: Int64) -> Handler { Handler("error", ["status_code": .integer(status)]) }

    static func plain(status: Int, body: String) -> Handler {
        let headers = pageHeaders(type: "text/plain")
        return Handler(
            "static_response",
            ["status_code": .integer(Int64(status)), "body": .string(body), "headers": headers]
        )
    }

    /// Closes a route while its maintenance page exists, so that switching needs no reload.
    static func maintenance(of key: RouteKey, _ wayIn: IngressSettings) -> Route {
        let name = EdgePages.maintenanceFile(route: key.description)
        let choice = Handler("vars", ["trivet_maintenance": "on", "trivet_page": .string(name)])
        // If the whole Internet counted as administrators, nobody would see the page.
        let admin: [String] = (wayIn.admin ?? []).filter { !$0.hasByteSuffix("/0") }
        var hosts = [loopback]
        if let inside = wayIn.inside { hosts.append(inside) }
        let steps = refusing(by: [choice, plannedOutage, failure(503)], except: admin, probesFrom: hosts)
        return Route(handle: [Handler(routes: steps)], match: [existence(of: "/\(name).html")])
    }

    static func errorRoutes(_ rules: EdgeRules) -> [Route] {
        var routes: [Route] = []
        func add(_ steps: [Route], when match: Match) {
            if !steps.isEmpty { routes.append(Route(handle: [Handler(routes: steps)], match: [match])) }
        }
        // Caddy discards a route's deferred headers when the route fails.
        for key in rules.routes.keys.sorted() {
            add(responseHeaders(rules.options(of: key)), when: Match(vars: [headersVariable: [key]]))
        }
        let notice: [Route] = [retry(afterSeconds: 60)] + page("{http.vars.trivet_page}", status: 503)
        add(notice, when: Match(vars: ["trivet_maintenance": ["on"]]))
        for (status, text) in reasons {
            var steps: [Route] = status == 503 ? [retry(afterSeconds: 2)] : []
            if EdgePages.statuses.contains(status) {
                steps += page(EdgePages.errorFile(status: status), status: status)
            }
            steps.append(Route(handle: [plain(status: status, body: text + "\n")]))
            // Caddy reports 502 when its retries have found no task that accepts connections.
            let causes = status == 503 ? "502, 503" : String(status)
            add(steps, when: Match(expression: "{http.error.status_code} in [\(causes)]"))
        }
        return routes
    }

    /// Serves HTML to browsers and text to other clients.
    private static func page(_ name: String, status: Int) -> [Route] {
        var browser = existence(of: "/\(name).html")
        browser.header = ["Accept": ["*text/html*"]]
        return [
            Route(handle: serving("/\(name).html", type: "text/html", status: status), match: [browser]),
            Route(
                handle: serving("/\(name).txt", type: "text/plain", status: status),
                match: [existence(of: "/\(name).txt")]
            ),
        ]
    }

    /// Sends a whole file, regardless of the request's method, range and conditions.
    private static func serving(_ file: String, type: String, status: Int) -> [Handler] {
        let headers = Handler(
            "headers",
            ["request": ["delete": ["Range", "If-*"]], "response": ["set": pageHeaders(type: type)]]
        )
        var files = Handler("file_server", ["root": .string(EdgePages.directory), "canonical_uris": false])
        files.fields["status_code"] = .integer(Int64(status))
        return [headers, Handler("rewrite", ["method": "GET", "uri": .string(file)]), files]
    }

    private static func existence(of file: String) -> Match {
        Match(file: ["root": .string(EdgePages.directory), "try_files": list([file])])
    }

    private static func pageHeaders(type: String) -> JSONValue {
        ["Content-Type": list(["\(type); charset=utf-8"]), "Cache-Control": ["no-store"]]
    }

    private static func retry(afterSeconds seconds: Int) -> Route {
        let changes: JSONValue = ["set": ["Retry-After": list([String(seconds)])]]
        return Route(handle: [Handler("headers", ["response": changes])])
    }
}
