import Escaping
import Estate

/// Translates between the estate's host names and those under which a browser reaches a copy.
///
/// The application sees its usual name, and often puts it into links and redirects. The browser sees that name below
/// `.localhost`, which never leaves the operator's machine.
package struct CopyLinks: Sendable, Equatable, Codable {
    /// The hidden subcommand that serves a copy's sites.
    package static let command = "copy-gateway"
    /// The status with which the gateway says that the application does not respond. No application uses it.
    package static let silentStatus = 599

    /// The spellings of the two slashes before a host name: plain, in JSON, in a query and in HTML.
    private static let slashes: [[UInt8]] = [
        "/", #"\/"#, #"\u002F"#, #"\u002f"#, "%2F", "%2f", "&#x2F;", "&#x2f;", "&#47;",
    ].map { Array(($0 + $0).utf8) }
    private static let secureSchemes: [[UInt8]] = ["https:", "wss:", "https%3A", "https%3a"].map { Array($0.utf8) }

    package let sites: [StackCopy.Site]
    package let isSecure: Bool
    private let names: [String]
    private let suffix: String

    package init(_ copy: StackCopy) {
        sites = copy.sites
        isSecure = copy.isSecure
        suffix = copy.suffix
        names = (copy.liveNames + copy.sites.map { RouteKey($0.route).name }).unique
    }

    /// Returns the live name that a browser's `Host` header stands for. A header without the copy's secret gives nil.
    package func liveName(ofHost header: String) -> String? {
        let name: String = header.bytes(before: ":").lowercased()
        return name.hasByteSuffix(suffix) ? String(name.dropLast(suffix.count)) : nil
    }

    package func site(at name: String, path: String) -> StackCopy.Site? {
        let key: RouteKey? = RouteKey.receiving(host: name, path: path, among: sites.map { RouteKey($0.route) })
        return sites.first { RouteKey($0.route) == key }
    }

    /// Rewrites an `Origin` or `Referer` for the application, which compares it with its own name.
    package func inward(_ address: String) -> String {
        guard address.hasBytePrefix("http://") else { return address }
        let rest: String = address.trimmingBytePrefix("http://")
        guard let name = liveName(ofHost: rest.bytes(before: "/")) else { return address }
        return "\(isSecure ? "https" : "http")://\(name)" + (rest.bytes(after: "/").map { "/\($0)" } ?? "")
    }

    package func outward(_ text: String, port: Int) -> String {
        String(decoding: outward(Array(text.utf8), port: port), as: UTF8.self)
    }

    /// Rewrites every address with one of the estate's names, and every such name that stands alone between quotes, from
    /// which a script could build an address.
    package func outward(_ text: [UInt8], port: Int) -> [UInt8] {
        let keys: [RouteKey] = names.map { RouteKey(name: $0) }
        var result: [UInt8] = []
        result.reserveCapacity(text.count)
        var position = 0
        while position < text.count {
            let byte: UInt8 = text[position]
            result.append(byte)
            position += 1
            let isQuote: Bool = byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'")
            guard isQuote || byte == UInt8(ascii: "/") || byte == UInt8(ascii: ";") || byte | 0x20 == UInt8(ascii: "f")
            else { continue }
            let opening: [UInt8]? = Self.slashes.first { result.reversed().starts(with: $0.reversed()) }
            guard isQuote || opening != nil else { continue }
            let name: ArraySlice<UInt8> = text[position...].prefix(254).prefix(while: Self.isOfName)
            let host: String = String(decoding: name, as: UTF8.self).lowercased()
            guard !isQuote || text[name.endIndex...].first == byte, keys.contains(where: { $0.matches(name: host) })
            else { continue }
            if let opening { Self.makePlain(&result, before: opening.count) }
            let colon: String = opening?.first == UInt8(ascii: "%") ? "%3A" : ":"
            result += "\(host)\(suffix)\(colon)\(port)".utf8
            position = name.endIndex + Self.lengthOfPort(at: text[name.endIndex...])
        }
        return result
    }

    /// Removes the `Domain` of a cookie, because the browser would reject it.
    package static func withoutDomain(_ cookie: String) -> String {
        let parts: [String] = cookie.splitBytes(at: ";")
        let kept = parts.dropFirst().filter { !$0.drop { $0 == " " }.lowercased().hasBytePrefix("domain=") }
        return (parts.prefix(1) + kept).joined(separator: ";")
    }

    /// The policy that keeps a page from sending data anywhere but to the copy. Scripts, styles and pictures may still come
    /// from other sites.
    package func contentPolicy(port: Int) -> String {
        let own = "'self' http://*\(suffix):\(port)"
        return "form-action \(own); connect-src \(own) data: blob:; frame-src \(own) data: blob:"
    }

    private static func isOfName(_ byte: UInt8) -> Bool {
        (97...122).contains(byte | 0x20) || (48...57).contains(byte) || byte == UInt8(ascii: ".")
            || byte == UInt8(ascii: "-")
    }

    /// Turns `https` into `http` if the scheme precedes the last bytes.
    private static func makePlain(_ text: inout [UInt8], before count: Int) {
        guard let scheme = secureSchemes.first(where: { text.dropLast(count).reversed().starts(with: $0.reversed()) }),
            let last = scheme.lastIndex(of: UInt8(ascii: "s"))
        else { return }
        text.remove(at: text.count - count - scheme.count + last)
    }

    private static func lengthOfPort(at rest: ArraySlice<UInt8>) -> Int {
        let digits: Int = rest.dropFirst().prefix { (48...57).contains($0) }.count
        return rest.first == UInt8(ascii: ":") && digits > 0 ? digits + 1 : 0
    }
}
