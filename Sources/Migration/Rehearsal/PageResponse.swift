import Escaping
import FoundationEssentials

/// The status and the headers of a response that must be the same after a move.
package struct PageHead: Sendable, Equatable, Codable, CustomStringConvertible {
    /// The HTTP status, or 0 if there was no response.
    package var status = 0
    /// The absolute target of a redirect, with `*` in place of session IDs and other tokens.
    package var location: String?
    /// The content type of a successful response, in lower case and without spaces.
    package var contentType: String?

    package init() {}

    package var isOpen: Bool { (200..<300).contains(status) }
    package var isDenied: Bool { status == 401 || status == 403 }
    package var isBroken: Bool { status == 0 || status >= 500 }
    /// Whether the server withheld the page. nginx can do that by closing the connection.
    var isClosed: Bool { status == 0 || (400..<500).contains(status) }

    package var description: String {
        guard status != 0 else { return "no response" }
        if let location { return "\(status) to \(location)" }
        return contentType.map { "\(status) \($0)" } ?? "\(status)"
    }
}

/// The start of an untrusted HTTP response.
package struct PageResponse: Sendable, Equatable {
    /// The limit for the headers and the body together.
    static let byteLimit = 320 << 10
    private static let bodyLimit = 256 << 10
    private static let headerLimit = 500

    package var head = PageHead()
    var body: [UInt8] = []

    /// Creates the value for a request that got no response.
    package init() {}

    /// Parses the output of a ``PageRequest``'s command.
    ///
    /// - Parameter port: the port of an old web server. It is removed from redirects, because it stays behind.
    package init(output: String, to request: PageRequest, port: Int? = nil) {
        guard output.utf8.count <= 2 * Self.byteLimit, let data = Data(base64Encoded: output) else { return }
        var rest = [UInt8](data)
        // Informational responses, such as 103 Early Hints, can precede the real one.
        for _ in 0..<5 {
            guard let gap = ByteSearch(for: "\r\n\r\n").ranges(in: rest, limit: 1).first else { return }
            let lines = String(decoding: rest[..<gap.lowerBound], as: UTF8.self).splitBytes(atAnyOf: "\r\n")
            rest.removeFirst(gap.upperBound)
            let words: [String] = lines.first?.splitBytes(at: " ") ?? []
            guard words.count > 1, let status = Int(words[1]), (100..<1000).contains(status) else { return }
            guard status >= 200 else { continue }
            head.status = status
            body = Array(rest.prefix(Self.bodyLimit))
            if head.isOpen {
                head.contentType = Self.header("content-type", in: lines)?.lowercased().replacingBytes(" ", with: "")
            } else if status < 400, let target = Self.header("location", in: lines) {
                head.location = Self.maskingTokens(in: Self.absolute(target, from: request, port: port))
            }
            return
        }
    }

    private static func header(_ name: String, in lines: [String]) -> String? {
        let line = lines.first { $0.bytes(before: ":").lowercased() == name }
        guard let value = line?.bytes(after: ":") else { return nil }
        return String(decoding: value.utf8.drop { $0 == 0x20 }.prefix(headerLimit), as: UTF8.self)
    }

    static func absolute(_ target: String, from request: PageRequest, port: Int? = nil) -> String {
        let url = URL(string: target, relativeTo: URL(string: request.url))?.absoluteString ?? target
        guard let port else { return url }
        return url.replacingBytes("://\(request.host):\(port)/", with: "://\(request.host)/")
    }

    private static func maskingTokens(in url: String) -> String {
        let parts = url.splitBytes(at: "/", maxSplits: 3, keepingEmpty: true)
        guard parts.count == 4 else { return url }
        let tokens = parts[3].splitBytes(atAnyOf: "/?&=;#").filter(RequestChoice.hasToken)
        let rest = tokens.reduce(parts[3]) { $0.replacingBytes($1, with: "*") }
        return parts[..<3].joined(separator: "/") + "/" + rest
    }
}
