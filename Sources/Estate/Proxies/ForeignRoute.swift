import Escaping

/// A site that a Compose file configures for another reverse proxy, such as Traefik. It is unreachable until it has a
/// Trivet route.
package struct ForeignRoute: Sendable, Hashable {
    /// The number of routes up to which a service's settings are translated.
    static let maximumCount = 200

    package var service: String
    /// The container port, or nil if the proxy would use the port that the image exposes.
    package var port: Int?
    package var hostName: String?
    package var path = ""
    package var options = RouteOptions()
    /// A warning about a feature of the other proxy that may restrict access, and that a route lacks.
    package var caution: String?
    /// The other differences between the route and the original.
    package var notes: [String] = []

    package init(service: String, port: Int? = nil, hostName: String? = nil, caution: String? = nil) {
        self.service = service
        self.port = port
        self.hostName = hostName
        self.caution = caution
    }

    /// Makes the route admit nobody, because a feature that has no translation may have kept visitors out.
    package mutating func close(for feature: String) {
        options.login = []
        caution = caution ?? "Trivet cannot translate \(feature)"
    }

    /// Reports a setting that has no translation and does not decide who has access.
    package mutating func omit(_ setting: String) { notes.append("the proxy's setting `\(setting)` is left out") }

    /// Limits the route to a path prefix.
    package mutating func narrow(to prefix: String) {
        guard let new = Self.path(prefix), path.isEmpty || new.isEmpty || new == path else {
            return close(for: "the path `\(prefix)`")
        }
        if !new.isEmpty { path = new }
    }

    mutating func allow(_ addresses: [String]) {
        let ranges: [String] = addresses.compactMap { AddressRange($0)?.description ?? IPv6Range($0)?.description }
        guard !ranges.isEmpty, ranges.count == addresses.count, options.allow == nil || options.allow == ranges else {
            return close(for: "the list of allowed addresses")
        }
        options.allow = ranges
    }

    mutating func strip(_ prefixes: [String]) {
        guard prefixes.contains(where: { Self.path($0) == path }) else {
            return close(for: "the removal of a prefix other than the route's path")
        }
        if !path.isEmpty { options.stripsPath = true }
    }

    package mutating func setScheme(_ scheme: String) {
        options.scheme = RouteOptions.Scheme(rawValue: scheme.lowercased())
        guard options.scheme == .https else { return }
        options.trust = RouteOptions.Trust.any
        notes.append("the service speaks HTTPS, and `trust: any` accepts its certificate unverified")
    }

    /// Sets a response header, or removes it if the value is empty.
    mutating func setHeader(_ header: String, to value: String) {
        let name = header.lowercased()
        if name == "strict-transport-security" {
            return setHSTS(value.bytes(after: "max-age=")?.bytes(before: ";") ?? "")
        }
        let isName = name.utf8.first?.isAlphanumeric == true && Self.consists(name, ofAlphanumericsAnd: "-")
        let isLiteral = value.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7f } && !value.containsBytes("{")
        // A rule for caches would conflict with a login that the route gets later.
        let isReserved = RouteOptionsReader.framingHeaders.contains(name) || name.hasByteSuffix("cache-control")
        guard isName, isLiteral, !isReserved else { return omit(header) }
        var headers = options.headers ?? [:]
        var removed: [String] = (options.removedHeaders ?? []).filter { $0 != name }
        headers[name] = value.isEmpty ? nil : value
        if value.isEmpty { removed.append(name) }
        options.headers = headers.isEmpty ? nil : headers
        options.removedHeaders = removed.isEmpty ? nil : removed
    }

    mutating func setHSTS(_ text: String) {
        guard let seconds = Int(text), seconds > 0 else { return omit("Strict-Transport-Security") }
        options.hstsSeconds = min(seconds, 730 * 86400)
    }

    package mutating func limitUploads(to size: String) {
        if let bytes = ByteCount.parse(size), bytes > 0 { options.uploadBytes = bytes }
    }

    /// Accepts the request headers that only describe the connection. Others may carry or remove an identity.
    package mutating func checkRequestHeader(_ header: String) {
        guard !Self.connectionHeaders.contains(header.lowercased()) else { return }
        close(for: "the request header `\(header)`")
    }

    /// Returns a path prefix as a route spells it, or nil if it is a pattern or has unusual characters.
    package static func path(_ prefix: String) -> String? {
        guard Paths.isAbsolute(prefix), RouteKey.diagnosis(ofPath: prefix) == nil else { return nil }
        return RouteKey.normalised(path: prefix)
    }

    /// Returns the host name in an address such as `https://a.example:443`, or nil for a pattern or an IP address.
    package static func hostName(in address: String) -> String? {
        let name = (address.bytes(after: "://") ?? address).bytes(before: "/").bytes(before: ":")
        return HostName.exact(name)
    }

    static func consists(_ text: String, ofAlphanumericsAnd others: String) -> Bool {
        text.utf8.allSatisfy { $0.isAlphanumeric || others.utf8.contains($0) }
    }

    private static let connectionHeaders: Set<String> = [
        "host", "connection", "upgrade", "proxy", "x-real-ip", "x-scheme", "x-forwarded-for", "x-forwarded-host",
        "x-forwarded-port", "x-forwarded-prefix", "x-forwarded-proto", "x-forwarded-ssl", "x-forwarded-protocol",
        "x-forwarded-scheme", "x-forwarded-server", "x-nginx-proxy", "x-request-id", "x-frame-options",
        "accept-encoding", "range", "if-range", "early-data",
    ]
}
