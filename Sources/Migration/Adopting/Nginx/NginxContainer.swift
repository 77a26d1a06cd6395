import Escaping
import Estate

/// Adapts a site's nginx configuration to a container behind the edge. Directives are kept as they are, except those
/// about TLS, listening, logs and processes.
struct NginxContainer {
    static let realIPDirectives = ["set_real_ip_from", "real_ip_header", "real_ip_recursive"]

    /// The edge connects without TLS, so these variables are replaced by ones that describe the visitor's connection.
    private static let connectionVariables: KeyValuePairs = [
        "scheme": "https https; default http;", "https": "https on; default \"\";",
        "server_port": "https 443; default 80;",
    ]
    private static let omittedMainDirectives = [
        "pid", "daemon", "master_process", "lock_file", "working_directory", "error_log", "stream", "mail", "rtmp",
    ]

    let main: [NginxDirective]
    /// The content of the `http` block, including the site's servers.
    var http: [NginxDirective]

    init(_ site: NginxSite) {
        main = site.main.filter { !Self.omittedMainDirectives.contains($0.name) && !$0.name.hasPrefix("worker_") }
        let servers = ([site.server] + site.redirecting).map { server in
            let listen = NginxDirective(words: ["listen", "80"])
            return NginxDirective(words: ["server"], block: [listen] + server.rules.rewritten(by: Self.portable))
        }
        let all = Self.withoutUnusedDefinitions(site.shared.rewritten(by: Self.portable) + servers)
        http = all.map(Self.describingVisitor)
    }

    /// Returns the container's `nginx.conf`.
    func text(realIP: String) -> String {
        var added = ["access_log /dev/stdout;", "absolute_redirect off;"] + realIP.splitBytes(at: "\n")
        added += Self.connectionVariables.map { "map $http_x_forwarded_proto $visitor_\($0.key) { \($0.value) }" }
        return """
            # The old server's configuration for this site, with its included files. The edge provides TLS.
            \(main.text())worker_processes 2;
            error_log stderr;
            http {
            \(http.text(indent: "    "))
                # Trivet added the remaining lines, because nginx now runs behind the edge.
            \(added.map { "    \($0)\n" }.joined())}

            """
    }

    static func startScript(preparation: [String]) -> String {
        """
        # Starts the site's processes. If one of them exits, the container stops and Swarm replaces it.
        \(preparation.map { "\($0)\n" }.joined())nginx -g 'daemon off;' &
        web=$!
        trap 'kill -QUIT $web; wait $web; exit 0' TERM
        wait -n
        exit 1

        """
    }

    private static func portable(_ directive: NginxDirective) -> NginxDirective? {
        let name = directive.name
        let isReplaced = realIPDirectives.contains(name) || name == "absolute_redirect" || name.hasSuffix("_temp_path")
        guard !directive.isProvidedByEstate, !isReplaced else { return nil }
        var directive = directive
        if name.hasSuffix("_cache_path"), directive.words.count > 1 {
            directive.words[1] = "/var/lib/nginx/cache-\(Paths.slug(directive.value))"
        }
        return directive
    }

    /// Removes the upstreams and maps of other sites, whose host names and variables do not exist in this container.
    private static func withoutUnusedDefinitions(_ all: [NginxDirective]) -> [NginxDirective] {
        var unused = Set(all.indices.filter { ["upstream", "map", "geo", "split_clients"].contains(all[$0].name) })
        var added = all.indices.filter { !unused.contains($0) }
        while !added.isEmpty {
            let directives: [NginxDirective] = added.map { all[$0] }
            let text = directives.text().lowercased().replacingBytes("${", with: "$")
            let targets = directives.flattened.filter { $0.name.hasSuffix("_pass") }.map(NginxSite.target)
            added = unused.sorted().filter { index in
                let defined = all[index].arguments.last ?? ""
                let isUpstream = all[index].name == "upstream"
                return isUpstream ? targets.contains(defined) : text.containsBytes(defined.lowercased())
            }
            unused.subtract(added)
        }
        return all.indices.filter { !unused.contains($0) }.map { all[$0] }
    }

    private static func describingVisitor(_ directive: NginxDirective) -> NginxDirective {
        var changed = directive
        changed.words = directive.words.map(renamingVariables)
        changed.block = directive.block?.map(describingVisitor)
        return changed
    }

    private static func renamingVariables(in word: String) -> String {
        let pieces = word.splitBytes(at: "$", keepingEmpty: true)
        return pieces.dropFirst().reduce(into: pieces.first ?? "") { result, piece in
            let rest = piece.trimmingBytePrefix("{")
            let name = rest.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }.lowercased()
            result += piece.hasBytePrefix("{") ? "${" : "$"
            result += connectionVariables.contains { $0.key == name } ? "visitor_\(rest)" : rest
        }
    }
}
