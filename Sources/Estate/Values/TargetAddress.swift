import Escaping
import FoundationEssentials

extension RouteOptions.OutsideTarget {
    /// Whether an IP address is a loopback, link-local, unspecified or multicast address.
    package static func isLocal(address: String) -> Bool {
        TargetAddress(address.containsBytes(":") ? "[\(address)]" : address)?.isLocal ?? false
    }
}

/// The target of a redirect or of a route to an outside server, written as `[scheme://]host[:port][/path]`.
struct TargetAddress {
    let scheme: String?
    /// An ASCII host name, or an IP address in its usual spelling without brackets.
    let host: String
    let port: Int?
    /// The path without a trailing slash.
    let path: String

    init?(_ text: String) {
        // URLComponents would repair a path with spaces or braces, so the path must be the one that was written.
        guard let url = URLComponents(string: text.containsBytes("://") ? text : "//" + text),
            let host = Self.canonical(url.host ?? ""), url.user == nil, url.query == nil, url.fragment == nil,
            url.rangeOfPort == nil || (1...65535).contains(url.port ?? 0),
            text.hasByteSuffix(url.percentEncodedPath), Self.isPlain(url.percentEncodedPath)
        else { return nil }
        scheme = url.scheme?.lowercased()
        self.host = host
        port = url.port
        path = Paths.components(of: url.percentEncodedPath).map { "/" + $0 }.joined()
    }

    var text: String {
        var result = host.containsBytes(":") ? "[\(host)]" : host
        if let scheme { result = "\(scheme)://\(result)" }
        if let port { result += ":\(port)" }
        return result + path
    }

    var hasDefaultPort: Bool { port == nil || port == 80 || port == 443 }

    /// Whether the host is a loopback, link-local, unspecified or multicast address, or a well-known name for one.
    var isLocal: Bool {
        if Route.isLocalhost(host) || Self.localNames.contains(host) || host.hasByteSuffix(".trivet") { return true }
        return Self.localRanges.contains { range in
            AddressRange(range)?.contains(host) ?? IPv6Range(range)?.contains(host) ?? false
        }
    }

    private static let localNames = [
        "localhost.localdomain", "ip6-localhost", "ip6-loopback", "metadata.google.internal",
    ]
    private static let localRanges = [
        "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::/96", "fe80::/10", "ff00::/8",
    ]

    private static func canonical(_ host: String) -> String? {
        if host.hasBytePrefix("[") {
            guard let address = IPv6Range(host.trimmingBytePrefix("[").bytes(before: "]"))?.description else {
                return nil
            }
            let mapped = address.trimmingBytePrefix("::ffff:")
            return AddressRange.address(mapped) == nil ? address : mapped
        }
        // Resolvers read `127.1`, `0x7f000001` and `0177.0.0.1` as addresses, so only four plain numbers are accepted.
        let last = host.lowercased().splitBytes(at: ".").last ?? ""
        guard last.utf8.allSatisfy(Names.isDigit) || last.hasBytePrefix("0x") else { return HostName.exact(host) }
        return AddressRange(host)?.description == host ? host : nil
    }

    private static func isPlain(_ path: String) -> Bool {
        path.utf8.count <= Limit.pathBytes.maximum && !RouteKey.hasRedundantSegment(path)
            && path.utf8.allSatisfy { Names.isAlphanumeric($0) || "/-._~@+%:,=!()".utf8.contains($0) }
    }
}
