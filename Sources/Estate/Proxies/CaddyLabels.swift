import Escaping

/// Converts the labels of caddy-docker-proxy into the site blocks of a Caddyfile.
enum CaddyLabels {
    /// Takes labels with lower-case keys. `shared` holds the labels of the stack's other services.
    static func routes(service: String, labels: [String: String], shared: [[String: String]]) -> [ForeignRoute] {
        let own = sites(in: labels, service: service)
        guard !own.isEmpty else { return [] }
        let all: [ProxyDirective] = own + shared.flatMap { sites(in: $0, service: "") }
        let names: [Set<String?>] = all.map { site in
            Set(CaddySite.addresses(of: site).map { ForeignRoute.hostName(in: $0) })
        }
        var found: [ForeignRoute] = []
        for index in own.indices where found.count <= ForeignRoute.maximumCount {
            var site = own[index]
            // Blocks of one name are merged, so a login in another service's labels protects this service too.
            for other in all.indices where other != index && !names[other].isDisjoint(with: names[index]) {
                site.children += all[other].children.filter { !$0.has("reverse_proxy") }
            }
            found += CaddySite.routes(of: site, service: service)
        }
        return found
    }

    private static func sites(in labels: [String: String], service: String) -> [ProxyDirective] {
        let own = labels.filter { name(of: $0.key.bytes(before: ".")) == "caddy" }
        let blocks = directives(own.mapValues { expandingUpstreams($0, service: service) }, depth: 0)
        // A block without an address holds global options, unless its address is an empty variable.
        let named = blocks.filter { !$0.arguments.isEmpty || $0.has("reverse_proxy") }
        return named.map { block -> ProxyDirective in
            ProxyDirective(words: block.arguments.isEmpty ? [":80"] : block.arguments, children: block.children)
        }
    }

    private static func directives(_ labels: [String: String], depth: Int) -> [ProxyDirective] {
        var groups: [String: [String: String]] = [:]
        for (key, value) in labels {
            let head = key.bytes(before: ".")
            if groups[head] == nil { groups[head] = [:] }
            if let rest = key.bytes(after: ".") { groups[head]?[rest] = value }
        }
        return groups.keys.sorted().map { key -> ProxyDirective in
            guard depth < ProxyDirective.maximumDepth else { return ProxyDirective(words: ["…"]) }
            let words: [String] = [name(of: key)] + ProxyDirective.split(labels[key] ?? "")
            return ProxyDirective(words: words, children: directives(groups[key] ?? [:], depth: depth + 1))
        }
    }

    /// Removes the numbers that order and separate directives, as in `0_header_1`.
    private static func name(of key: String) -> String {
        var parts = key.splitBytes(at: "_")
        if Int(parts.first ?? "") != nil { parts.removeFirst() }
        if Int(parts.last ?? "") != nil { parts.removeLast() }
        return parts.joined(separator: "_")
    }

    /// Replaces `{{upstreams [SCHEME] [PORT]}}` with the service's address.
    private static func expandingUpstreams(_ value: String, service: String) -> String {
        let words = (value.bytes(after: "{{") ?? "").bytes(before: "}}").splitBytes(atAnyOf: " \"")
        guard words.first == "upstreams" else { return value }
        var address = service
        for word in words.dropFirst().prefix(2) {
            address = Int(word) == nil ? "\(word)://\(address)" : "\(address):\(word)"
        }
        let rest: String = value.bytes(after: "}}") ?? ""
        return value.bytes(before: "{{") + address + rest
    }
}
