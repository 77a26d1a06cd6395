import Escaping
import Estate

/// Translates the Caddyfile or the command of a bundled Caddy.
enum CaddyProxy {
    private static let globalOptions: Set<String> = [
        "email", "acme_ca", "acme_ca_root", "acme_dns", "admin", "debug", "log", "auto_https", "http_port",
        "https_port", "local_certs", "skip_install_trust", "storage", "key_type", "default_sni", "grace_period",
        "persist_config", "ocsp_stapling", "metrics",
    ]
    private static let serverOptions: Set<String> = [
        "trusted_proxies", "trusted_proxies_strict", "client_ip_headers", "protocols", "timeouts", "metrics",
        "max_header_size",
    ]
    private static let switches: Set<String> = [
        "--watch", "--environ", "--access-log", "--change-host-header", "--internal-certs", "--disable-redirects",
    ]

    static func sites(of setup: ProxySetup) throws -> [[ForeignRoute]] {
        var words = setup.arguments
        if Paths.name(of: words.first ?? "") == "caddy" { words.removeFirst() }
        if words.first == "reverse-proxy" {
            let options = try Self.options(in: words.dropFirst(), known: ["--from", "--to"])
            return [[try ProxySites.route(to: options["--to"] ?? "")]]
        }
        guard words.isEmpty || words.first == "run" else { throw ProxyObstacle.command }
        let options = try Self.options(in: words.dropFirst(), known: ["--config", "--adapter"])
        guard options["--adapter"] ?? "caddyfile" == "caddyfile" else { throw ProxyObstacle.command }
        let path = ProxySetup.resolved(options["--config"] ?? "/etc/caddy/Caddyfile", in: "/srv")
        let text = try substituting(setup.variables, in: try setup.requiredText(at: path))
        guard let file = ProxyDirective.parse(text) else { throw ProxyObstacle.unreadable(path) }
        return try siteBlocks(in: file).map { try routes(of: $0, setup) }
    }

    private static func options(in arguments: ArraySlice<String>, known: Set<String>) throws -> [String: String] {
        let words: [String] = arguments.flatMap { $0.splitBytes(at: "=", maxSplits: 1) }
        var rest = words.filter { !switches.contains($0) }[...]
        var options: [String: String] = [:]
        while let name = rest.popFirst() {
            guard known.contains(name), options[name] == nil, let value = rest.popFirst() else {
                throw ProxyObstacle.command
            }
            options[name] = value
        }
        return options
    }

    /// Fills in `{$NAME}` and `{$NAME:default}`. A variable without a value stays, and is then not understood.
    private static func substituting(_ variables: [String: String], in text: String) throws -> String {
        let parts = text.splitBytes(at: "{$", keepingEmpty: true)
        var result: String = parts.first ?? ""
        for part in parts.dropFirst() {
            let reference = part.bytes(before: "}")
            let value: String = variables[reference.bytes(before: ":")] ?? reference.bytes(after: ":") ?? ""
            if let rest = part.bytes(after: "}"), !value.isEmpty {
                result += value + rest
            } else {
                result += "{$" + part
            }
            guard result.utf8.count <= ProxySetup.maximumBytes else { throw ProxyObstacle.tooLarge }
        }
        return result
    }

    private static func siteBlocks(in file: [ProxyDirective]) throws -> [ProxyDirective] {
        for option in file.filter({ $0.name.isEmpty }).flatMap(\.children) {
            let isTuning = option.name == "servers" && option.children.allSatisfy { serverOptions.contains($0.name) }
            guard isTuning || globalOptions.contains(option.name) else { throw ProxyObstacle.setting(option.name) }
        }
        var blocks = file.filter { !$0.name.isEmpty && !$0.name.hasBytePrefix("(") }
        if blocks.first?.name == "import" { throw ProxyObstacle.setting("import") }
        // A single site needs no braces.
        if let first = blocks.first, first.children.isEmpty {
            blocks = [ProxyDirective(words: first.words, children: Array(blocks.dropFirst()))]
        }
        let importCount = blocks.flatMap(\.children).count { $0.name == "import" }
        guard blocks.count <= 100, importCount <= 50 else { throw ProxyObstacle.tooLarge }
        return blocks.map { block in
            let children: [ProxyDirective] = block.children.flatMap { expanded($0, from: file) }
            return ProxyDirective(words: block.words, children: children)
        }
    }

    /// Replaces the import of a snippet without arguments. Any other import stays, and is then not understood.
    private static func expanded(_ directive: ProxyDirective, from file: [ProxyDirective]) -> [ProxyDirective] {
        guard directive.name == "import", directive.arguments.count == 1 else { return [directive] }
        return file.first { $0.name == "(\(directive.arguments[0]))" }?.children ?? [directive]
    }

    private static func routes(of block: ProxyDirective, _ setup: ProxySetup) throws -> [ForeignRoute] {
        guard !block.children.isEmpty else { throw ProxyObstacle.setting(block.name) }
        let found = CaddySite.routes(of: block, service: "")
        for address in block.words.flatMap({ $0.splitBytes(at: ",") }) {
            let rest: String = address.bytes(after: "://") ?? address
            // A site of its own for a path takes that path away from the application.
            if found.isEmpty, rest.containsBytes("/") { throw ProxyObstacle.severalUpstreams }
            guard !found.isEmpty, let port = rest.bytes(before: "/").bytes(after: ":") else { continue }
            try setup.requirePublic(port)
        }
        return found
    }
}
