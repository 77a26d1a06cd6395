import Estate

extension EdgeRules {
    /// Describes the differences from older rules for a plan, one per line.
    func changes(from old: EdgeRules) -> [String] {
        var lines: [String] = []
        for route in Set(routes.keys).union(old.routes.keys).sorted() where routes[route] != old.routes[route] {
            let before = old.options(of: route).settings
            let changed = Self.differences(before, options(of: route).settings)
            let summary: String =
                old.routes[route] == nil ? "new" : routes[route] == nil ? "removed" : "settings change"
            for line in changed.isEmpty ? [summary] : changed { lines.append("\(route): \(line)") }
        }
        let members = Self.differences(old.groups.mapValues(bracketed), groups.mapValues(bracketed))
        for line in members { lines.append("group \(line)") }
        if page != old.page { lines.append("the template of the error pages changes") }
        return lines
    }

    /// The part of the rules that Caddy's configuration depends on. It has no people.
    var seenByCaddy: [String: RouteOptions] {
        routes.mapValues { (options: RouteOptions) -> RouteOptions in
            var anonymous = options
            anonymous.login?.removeAll()
            return anonymous
        }
    }

    private static func differences(_ old: [String: String], _ new: [String: String]) -> [String] {
        var lines: [String] = []
        for name in Set(old.keys).union(new.keys).sorted() where old[name] != new[name] {
            let before: String = old[name].map { "\($0) → " } ?? ""
            lines.append("\(name) \(before)\(new[name] ?? "none")")
        }
        return lines
    }
}

private func bracketed(_ items: [String]) -> String { "[\(items.joined(separator: ", "))]" }

extension RouteOptions {
    /// The options that are set, as text by their names.
    fileprivate var settings: [String: String] {
        var all: [String: String] = [:]
        if let outside { all["to"] = "\(outside.host) port \(outside.port)" }
        if let redirect { all["redirect"] = redirect.isTemporary ? "\(redirect.text) (temporary)" : redirect.text }
        if let scheme { all["scheme"] = scheme.rawValue }
        if case .any? = trust { all["trust"] = "any" }
        if case .roots(_, let name)? = trust { all["trust"] = name }
        if let stripsPath { all["strip"] = "\(stripsPath)" }
        if let allow { all["allow"] = bracketed(allow) }
        if let login {
            all["login"] = isUnpublished == true ? "only for the operator" : bracketed(login)
        }
        if let openPaths { all["open"] = bracketed(openPaths) }
        for (name, value) in headers ?? [:] { all["header \(name)"] = value }
        for name in removedHeaders ?? [] { all["header \(name)"] = "null" }
        if let hstsSeconds { all["hsts"] = "\(hstsSeconds) s" }
        if let uploadBytes { all["upload"] = "\(uploadBytes) bytes" }
        if let timeoutSeconds { all["timeout"] = "\(timeoutSeconds) s" }
        if let compresses { all["compress"] = "\(compresses)" }
        if let servesHTTP { all["http"] = "\(servesHTTP)" }
        if let isLogged { all["log"] = "\(isLogged)" }
        return all
    }
}
