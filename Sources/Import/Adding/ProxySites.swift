import Escaping
import Estate

/// Translates the configuration file of a bundled Caddy or nginx into routes, either completely or not at all.
enum ProxySites {
    /// The beginnings of the nginx directives that neither choose an upstream nor refuse requests.
    private static let nginxTuning = [
        "listen", "server_", "ssl_", "http2", "gzip", "access_log", "error_log", "keepalive", "sendfile", "tcp_",
        "client_", "charset", "resolver", "add_header", "proxy_",
    ]

    /// Returns routes whose `service` is the upstream's host as the file spells it.
    static func routes(in text: String) -> [ForeignRoute] {
        let isCaddyfile = text.containsBytes("reverse_proxy")
        guard text.utf8.count <= 100_000, let file = ProxyDirective.parse(text, isCaddyfile: isCaddyfile) else {
            return []
        }
        let sites: [[ForeignRoute]] = isCaddyfile ? caddySites(file) : nginxSites(file)
        var all: [ForeignRoute] = Array(sites.joined())
        guard all.count <= 100, all.allSatisfy({ $0.caution == nil }) else { return [] }
        // Several sites can be told apart only by their names. The name of a single site is usually an example.
        guard sites.count == 1 else { return all.contains(where: { $0.hostName == nil }) ? [] : all }
        for index in all.indices { all[index].hostName = nil }
        return all.unique
    }

    private static func caddySites(_ file: [ProxyDirective]) -> [[ForeignRoute]] {
        var blocks = file.filter { !$0.name.isEmpty }
        // A single site needs no braces.
        if let first = blocks.first, first.children.isEmpty {
            blocks = [ProxyDirective(words: first.words, children: Array(blocks.dropFirst()))]
        }
        guard blocks.allSatisfy({ $0.name != "import" && $0.name != "reverse_proxy" }) else { return [] }
        return blocks.map { CaddySite.routes(of: $0, service: "") }.filter { !$0.isEmpty }
    }

    private static func nginxSites(_ file: [ProxyDirective]) -> [[ForeignRoute]] {
        let blocks: [ProxyDirective] = file + file.filter { $0.name == "http" }.flatMap(\.children)
        var upstreams: [String: String] = [:]
        for block in blocks where block.name == "upstream" {
            let servers = block.children.filter { $0.name == "server" }
            if servers.count == 1 { upstreams[block.arguments.first ?? ""] = servers[0].arguments.first }
        }
        let servers = blocks.filter { $0.name == "server" && $0.has("proxy_pass") }
        return servers.map { routes(ofServer: $0, upstreams: upstreams) }
    }

    private static func routes(ofServer server: ProxyDirective, upstreams: [String: String]) -> [ForeignRoute] {
        var base = ForeignRoute(service: "")
        for directive in server.children where directive.name != "location" { apply(directive, to: &base) }
        var found: [ForeignRoute] = []
        for location in server.children where location.name == "location" {
            let prefix: String = location.arguments.filter { $0 != "^~" }.joined(separator: " ")
            if prefix.containsBytes("acme-challenge") { continue }
            var route = base
            route.narrow(to: prefix)
            for directive in location.children { apply(directive, to: &route) }
            let url: String = location.children.first(where: { $0.name == "proxy_pass" })?.arguments.first ?? ""
            guard url.hasBytePrefix("http://"), let address = WebAddress(url), ["", "/", prefix].contains(address.path)
            else {
                route.close(for: "the location")
                return [route]
            }
            let named: WebAddress? = address.port == nil ? WebAddress(upstreams[address.host] ?? "") : nil
            route.service = (named ?? address).host
            route.port = (named ?? address).port
            if address.path == "/", !route.path.isEmpty { route.options.stripsPath = true }
            found.append(route)
        }
        return found
    }

    private static func apply(_ directive: ProxyDirective, to route: inout ForeignRoute) {
        let argument = directive.arguments.first ?? ""
        switch directive.name {
        case "server_name": route.hostName = ForeignRoute.hostName(in: argument)
        case "client_max_body_size": route.limitUploads(to: argument)
        case "proxy_set_header": route.checkRequestHeader(argument)
        case "include" where ["proxy_params", "options-ssl-nginx.conf"].contains(Paths.name(of: argument)): break
        default:
            if !nginxTuning.contains(where: { directive.name.hasBytePrefix($0) }) { route.close(for: directive.name) }
        }
    }
}
