import Escaping
import Estate

/// A site that nginx serves or proxies on the old server, with all the configuration that applies to it.
struct NginxSite: Equatable {
    /// The block that serves the site. If there is one for HTTP and one for HTTPS, this is the one for HTTPS.
    var server: NginxServer
    /// The blocks that redirect other names, such as `www`, to the site.
    var redirecting: [NginxServer] = []
    /// The other blocks that have one of the site's names.
    var twins: [NginxServer] = []
    /// The directives outside the `http` block.
    var main: [NginxDirective]
    /// The directives of the `http` block, without its servers.
    var shared: [NginxDirective]
    var directory: String
    /// The reason why the configuration could not be read completely.
    var problem: String?

    static func all(of old: OldServer) -> [NginxSite] {
        let configuration = NginxConfiguration(old.bytes("web", "nginx") ?? [])
        let main = configuration.directives.filter { !["http", "server"].contains($0.name) }
        let shared = configuration.http.filter { $0.name != "server" }
        let named = configuration.servers.map(NginxServer.init).filter { !$0.names.isEmpty }
        let ordered = named.filter(\.isSecure) + named.filter { !$0.isSecure }
        var sites: [NginxSite] = []
        var owners: [String: Int] = [:]
        for server in ordered.filter({ !$0.onlyRedirects }) + ordered.filter(\.onlyRedirects) {
            var site = NginxSite(server: server, main: main, shared: shared, directory: configuration.directory)
            site.problem = configuration.problem
            if let index = server.names.compactMap({ owners[$0] }).first {
                sites[index].twins.append(server)
            } else if server.onlyRedirects {
                guard let index = server.redirectTargets.compactMap({ owners[$0] }).first else { continue }
                for name in server.names { owners[name] = index }
                sites[index].redirecting.append(server)
            } else if site.root != nil || !site.ports.isEmpty || site.passesRequestsOn {
                for name in server.names { owners[name] = sites.count }
                sites.append(site)
            }
        }
        return sites
    }

    /// Describes the parts of the configuration that belong to no site.
    static func leftovers(of old: OldServer) -> [String] {
        let configuration = NginxConfiguration(old.bytes("web", "nginx") ?? [])
        let claimed = Set(all(of: old).flatMap { $0.server.names + $0.redirecting.flatMap(\.names) })
        var lines = configuration.servers.map(NginxServer.init).compactMap { server -> String? in
            let block = "the nginx server block at \(server.directive.place)"
            guard !server.names.isEmpty else { return "\(block): to adopt it, give it a host name with `server_name`" }
            let names = server.names.filter { !claimed.contains($0) }
            return names.isEmpty ? nil : "\(block), for \(names.joined(separator: ", "))"
        }
        lines += configuration.directives.named("stream", "mail", "rtmp").map { "the nginx block \($0.summary)" }
        if let problem = configuration.problem { lines.append("a part of the nginx configuration: \(problem)") }
        if configuration.directives.isEmpty, old.lines("host", "ports").contains(where: { $0.hasPrefix("nginx ") }) {
            lines.append("the sites of nginx, because `nginx -T` printed no configuration")
        }
        return lines
    }

    /// The names that become routes. A proxied site has no nginx after the move that could redirect other names.
    var names: [String] { server.names + (ports.isEmpty ? redirecting.flatMap(\.names) : []) }

    var root: String? {
        (server.frontPageRules + shared + server.rules.flattened).named("root").first.map { Self.fixedPath($0.value) }
    }

    /// The local ports to which the site proxies requests, starting with the front page's.
    var ports: [Int] {
        (server.frontPageRules + server.rules.flattened).named("proxy_pass").flatMap(backends)
            .compactMap(Self.localPort).unique
    }

    private var passesRequestsOn: Bool { server.rules.flattened.contains { $0.name.hasByteSuffix("_pass") } }

    /// Whether the site restricts access by password, IP address or client certificate.
    var restricts: Bool {
        let guards = (shared + server.rules).flattened.named("deny", "auth_basic", "auth_request")
        return verifiesClients || server.isPrivate || guards.contains { $0.value != "off" }
    }

    var verifiesClients: Bool {
        ((server.directive.children + shared).named("ssl_verify_client").first?.value ?? "off") != "off"
    }

    var accessLogs: [String] {
        let inherits = server.directive.children.named("access_log").isEmpty
        let logs = (server.directive.children.flattened + (inherits ? shared : [])).named("access_log")
        return logs.map(\.value).filter { Paths.isAbsolute($0) && !$0.containsByte(of: "$\n") }.unique
    }

    /// The site's access and error logs.
    var logs: [String] {
        let named = (([server] + twins).flatMap(\.directive.children).flattened + shared).named(
            "access_log",
            "error_log"
        )
        return named.map(\.value).filter { Paths.isAbsolute($0) && !$0.containsByte(of: "$\n") }.unique
    }

    /// Example paths for each protected or aliased location.
    var checkedPaths: [String] {
        server.rules.flattened.named("location").filter { location in
            !location.children.flattened.named(
                "deny",
                "auth_basic",
                "auth_request",
                "internal",
                "return",
                "alias",
                "root"
            ).isEmpty
        }.flatMap(NginxLocationExamples.paths).unique
    }

    /// Returns the addresses to which a directive such as `proxy_pass` connects. It resolves `upstream` names.
    func backends(of pass: NginxDirective) -> [String] {
        let target = Self.target(of: pass)
        let upstream = shared.named("upstream").first { $0.value == target }
        return upstream?.children.named("server").map(\.value) ?? [target]
    }

    /// Returns the address or upstream name in a directive such as `proxy_pass`.
    static func target(of pass: NginxDirective) -> String {
        let address = pass.value.bytes(after: "://") ?? pass.value
        return address.hasBytePrefix("unix:") ? address : address.bytes(before: "/").bytes(before: "$")
    }

    static func localPort(_ address: String) -> Int? {
        let host = ["127.0.0.1:", "localhost:", "[::1]:", "0.0.0.0:", "[::]:"].first(where: address.hasBytePrefix)
        return host.flatMap { Int(address.trimmingBytePrefix($0)) }
    }

    /// Returns the absolute path of a `root` or `alias`, up to the first component that has a variable.
    static func fixedPath(_ value: String) -> String {
        guard !value.hasBytePrefix("$") else { return value }
        let components = Paths.components(of: Paths.join("/usr/share/nginx", value))
        return "/" + components.prefix { !$0.containsByte(of: "$") }.joined(separator: "/")
    }
}
