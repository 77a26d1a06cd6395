import Escaping

/// The facts in a configuration of Caddy, nginx, Apache or HAProxy that decide whether the edge can replace the proxy.
struct ProxyConfiguration {
    private static let forwarding: Set<String> = ["reverse_proxy", "proxy_pass", "proxypass", "server", "to", "set"]
    private static let serving: Set<String> = [
        "root", "alias", "try_files", "file_server", "documentroot", "fastcgi_pass", "uwsgi_pass", "php_fastcgi",
    ]
    private static let restricting: Set<String> = [
        "basicauth", "basic_auth", "forward_auth", "client_auth", "remote_ip", "client_ip", "auth_basic",
        "auth_request", "ssl_verify_client", "allow", "deny", "authtype", "userlist",
    ]
    private static let encrypting: Set<String> = ["ssl_certificate", "sslcertificatefile", "tls"]

    let text: String
    /// The arguments of the forwarding directives, among which are the upstreams' addresses.
    private(set) var upstreamWords: [String] = []
    private(set) var servesFiles = false
    private(set) var restrictsAccess = false
    private(set) var hasCertificate = false

    init(_ text: String) {
        self.text = text
        let start = String(decoding: text.utf8.prefix(100_000), as: UTF8.self)
        // ACME challenges and error pages are not files of the application.
        var isHousekeeping = false
        for line in start.splitBytes(at: "\n") {
            for statement in line.bytes(before: "#").splitBytes(atAnyOf: ";{") {
                let words = statement.splitBytes(atAnyOf: " \t\r\"}")
                let directive = words.first?.lowercased() ?? ""
                if directive == "location" || directive == "handle" {
                    isHousekeeping = statement.containsBytes("well-known") || statement.containsBytes("50x")
                }
                if !isHousekeeping { read(directive, words) }
                if words.isEmpty, statement.containsBytes("}") { isHousekeeping = false }
            }
        }
    }

    private mutating func read(_ directive: String, _ words: [String]) {
        if Self.forwarding.contains(directive) { upstreamWords.append(contentsOf: words.dropFirst()) }
        if Self.serving.contains(directive) { servesFiles = true }
        if Self.encrypting.contains(directive) { hasCertificate = true }
        if words.prefix(3).contains(where: { Self.restricting.contains($0.lowercased()) }) { restrictsAccess = true }
        let hasRefusalStatus = words.contains("401") || words.contains("403")
        if hasRefusalStatus, ["return", "respond", "error"].contains(directive) { restrictsAccess = true }
    }
}
