import Escaping

/// Parses the options of a route, apart from its target.
enum RouteOptionsReader {
    private static let keys = [
        "to", "trust", "strip", "redirect", "temporary", "allow", "login", "open", "headers", "hsts", "upload",
        "timeout", "compress", "log", "http",
    ]
    /// The seconds for which Caddy retries a request. With a shorter timeout, it would send a slow request again.
    private static let shortestTimeout = 15
    private static let longestHeader = 8192
    static let framingHeaders = [
        "connection", "content-encoding", "content-length", "keep-alive", "trailer", "transfer-encoding", "upgrade",
    ]

    /// Returns the mapping of a route, or nil if the route is written as its target alone.
    static func mapping(_ cursor: Cursor) -> MappingCursor? {
        cursor.isMapping ? cursor.mapping("`{ to: web:80 }`", known: keys) : nil
    }

    static func read(_ mapping: MappingCursor?, key: RouteKey) -> WrittenRoute {
        var route = WrittenRoute(key: key)
        guard let mapping else { return route }
        RouteGuardsReader.read(mapping, into: &route)
        if let cursor = mapping["trust"] { readTrust(cursor, into: &route) }
        if let cursor = mapping["strip"], cursor.flag() == true {
            route.options.stripsPath = true
            if key.path.isEmpty {
                cursor.fault("the route has no path to strip", "remove `strip`, or add a path, as in `\(key)/api`")
            }
        }
        if mapping["redirect"] == nil {
            mapping["temporary"]?.fault("`temporary` applies only to a redirect", "remove it")
        }
        if mapping["compress"]?.flag() == true { route.options.compresses = true }
        if mapping["http"]?.flag() == true { route.options.servesHTTP = true }
        if mapping["log"]?.flag() == false { route.options.isLogged = false }
        route.options.hstsSeconds = seconds(mapping["hsts"], least: 0, example: "hsts: 365d")
        route.options.timeoutSeconds = seconds(mapping["timeout"], least: shortestTimeout, example: "timeout: 2m")
        let upload = "a size such as `upload: 100M`, or leave it out for no limit"
        route.options.uploadBytes = mapping["upload"]?.size(upload, as: "a valid upload limit", least: 1)
        if let cursor = mapping["headers"] { readHeaders(cursor, into: &route.options) }
        return route
    }

    private static func seconds(_ cursor: Cursor?, least: Int, example: String) -> Int? {
        let wanted = least == 0 ? "a valid duration" : "a duration of at least \(Periods.text(least))"
        return cursor?.seconds("a duration, such as `\(example)`", as: wanted, least: least)
    }

    private static func readTrust(_ cursor: Cursor, into route: inout WrittenRoute) {
        if cursor.isWord("any") {
            route.options.trust = RouteOptions.Trust.any
            return
        }
        let mapping = cursor.mapping(
            "`trust: { root: ca.pem, name: nas.lan }` or `trust: any`",
            known: ["root", "name"]
        )
        let root = mapping?.require("root", "add the PEM file of the issuer, such as `root: ca.pem`")
        route.directives.rootFile = root?.edgeFile("a PEM file, such as `root: ca.pem`")
        let example = "the name in the target's certificate, such as `name: nas.lan`"
        guard let name = mapping?.require("name", "add \(example)")?.hostName(example) else { return }
        route.options.trust = .roots(certificates: [], name: name)
    }

    private static func readHeaders(_ cursor: Cursor, into options: inout RouteOptions) {
        var values: [String: String] = [:]
        var removed: [String] = []
        var seen: Set<String> = []
        for entry in cursor.mapping("`headers: { X-Frame-Options: DENY, X-Powered-By: null }`")?.entries ?? [] {
            let name = entry.key.lowercased()
            if !Names.isCompose(entry.key) {
                entry.name.fault("`\(entry.key)` is not a header name", "use letters, digits and dashes")
            } else if framingHeaders.contains(name) {
                entry.name.fault("changing `\(entry.key)` would corrupt responses", "remove it")
            } else if name == "strict-transport-security", options.hstsSeconds != nil {
                entry.name.fault("`hsts` already sets `\(entry.key)`", "remove one of the two")
            } else if !seen.insert(name).inserted {
                entry.name.fault("the header `\(entry.key)` is listed twice", "remove one of the two")
            }
            if entry.value.node.isNull {
                removed.append(entry.key)
            } else {
                values[entry.key] = headerValue(entry.value)
            }
        }
        if !values.isEmpty { options.headers = values }
        if !removed.isEmpty { options.removedHeaders = removed.sorted() }
    }

    private static func headerValue(_ cursor: Cursor) -> String? {
        guard let text = cursor.text("the header's value in quotes, or `null` to remove the header") else { return nil }
        if text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control }) {
            cursor.fault(
                "the header's value contains a line break or another control character",
                "write it on one line, or fold it with `>-`"
            )
        } else if text.utf8.count > longestHeader {
            cursor.fault("the header's value is longer than \(longestHeader) bytes", "shorten it")
        }
        return text
    }
}

extension Cursor {
    func isWord(_ word: String) -> Bool { node.tag == nil && node.text == word }

    /// Reads a host name, and returns it in lower-case ASCII.
    func hostName(_ example: String, allowsWildcard: Bool = false) -> String? {
        parsed(example, as: "a host name", by: { allowsWildcard ? HostName.ascii($0) : HostName.exact($0) })
    }

    func edgeFile(_ example: String) -> EdgeFile? {
        let file = text(example, where: { !$0.isEmpty }, { _ in "the path is empty" })
        return file.map { EdgeFile(path: Paths.join("", $0), keyPath: path) }
    }
}
