import Escaping
package import Estate
package import Planning
import Systems

/// A GET request without cookies or a login, which is sent to both the old server and the estate.
package struct PageRequest: Sendable, Hashable, Codable {
    /// The reason why a path is requested.
    package enum Source: String, Sendable, Codable {
        case frontPage
        /// The old web server's configuration protects or aliases the path.
        case configuration
        /// The path is on the list of paths that must stay closed.
        case closedList
        case accessLog
        /// Another response redirects or refers to the path.
        case link
    }

    package var scheme: String
    package var host: String
    /// The percent-encoded path. It starts with a slash and has no query.
    package var path: String
    package var source: Source
    /// The client address that the application sees, so that rules about addresses apply equally on both sides.
    package var visitor: String

    package init(scheme: String = "https", host: String, path: String, source: Source, visitor: String = "127.0.0.1") {
        self.scheme = scheme
        self.host = host
        self.path = path
        self.source = source
        self.visitor = visitor
    }

    package var url: String { "\(scheme)://\(host)\(path)" }

    /// Returns a request for another path of the same site.
    func with(path: String, source: Source) -> PageRequest {
        PageRequest(scheme: scheme, host: host, path: path, source: source, visitor: visitor)
    }

    /// Returns the command that sends the request through the edge on the same host. Behind a tunnel, the edge
    /// would redirect a request for plain HTTP that is not marked as a probe.
    package func command(edgePort: Int) -> Command {
        Self.curl(proxyHeaders + ["-H", "\(EdgePages.probeHeader): move", "http://127.0.0.1:\(edgePort)\(path)"])
    }

    /// Returns the command that sends the request to a container in the way that the edge would.
    package func command(container address: String, route: Route) -> Command {
        var options = proxyHeaders + ["-H", "X-Forwarded-Host: \(host)", "-H", "X-Real-IP: \(visitor)"]
        var target = path
        if route.options.stripsPath == true {
            target = "/" + String(path.dropFirst(route.path.count)).trimmingBytePrefix("/")
            options += ["-H", "X-Forwarded-Prefix: \(route.path)"]
        }
        if route.options.scheme == .h2c { options.append("--http2-prior-knowledge") }
        let transport = route.options.scheme == .https ? "https" : "http"
        return Self.curl(options + ["\(transport)://\(address):\(route.port)\(target)"])
    }

    private var proxyHeaders: [String] {
        ["-H", "Host: \(host)", "-H", "X-Forwarded-Proto: \(scheme)", "-H", "X-Forwarded-For: \(visitor)"]
    }

    /// Prints the start of the response in Base64, which preserves bytes that are not UTF-8. The command succeeds
    /// without output if there is no response.
    static func curl(_ arguments: [String]) -> Command {
        let script = #"curl -q "$@" | head -c \#(PageResponse.byteLimit) | base64 -w 0"#
        let options = [
            "--silent", "--include", "--insecure", "--globoff", "--noproxy", "*", "--connect-timeout", "5",
            "--max-time", "30", "--user-agent", "Mozilla/5.0 (compatible; \(RequestChoice.agentName))",
        ]
        return Command("sh", ["-c", script, "sh"] + options + arguments)
    }
}
