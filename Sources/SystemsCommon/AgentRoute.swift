import Escaping
import FoundationEssentials

/// One route of the agent's HTTP API, with the types of its request and response bodies. The server and its clients use
/// the same value.
///
/// A body is JSON, except that a `String` is sent as plain text and ``NoContent`` is not sent at all.
package struct AgentRoute<Request, Response>: Sendable {
    package enum Method: String, Sendable {
        case get = "GET"
        case post = "POST"
    }

    package let method: Method
    /// The path without its query. Parameters are written `:name` until they are filled in.
    package private(set) var path: String
    /// The size of the largest request body that the agent reads, in bytes.
    package let bodyLimit: Int
    private var queryItems: [String] = []

    package init(_ method: Method, _ path: String, bodyLimit: Int = 1 << 20) {
        self.method = method
        self.path = path
        self.bodyLimit = bodyLimit
    }

    /// The path with its query.
    package var target: String { queryItems.isEmpty ? path : "\(path)?\(queryItems.joined(separator: "&"))" }

    /// Replaces the first remaining `:name` parameter in the path with `value`.
    package func filling(_ value: String) -> Self {
        var components = path.splitBytes(at: "/", keepingEmpty: true)
        if let open = components.firstIndex(where: { $0.hasBytePrefix(":") }) { components[open] = Escape.url(value) }
        var route = self
        route.path = components.joined(separator: "/")
        return route
    }

    /// Adds an item to the query, unless its value is nil.
    package func query(_ name: String, _ value: (some CustomStringConvertible)?) -> Self {
        guard let value else { return self }
        return query(encoded: "\(name)=\(Escape.url(value.description))")
    }

    package func query(encoded items: String) -> Self {
        var route = self
        route.queryItems.append(items)
        return route
    }
}

/// The body of a request or response that has none.
package struct NoContent: Codable, Sendable {
    package init() {}
}

/// A response that stays open and carries one JSON value per line.
package enum JSONLines<Line> {}

/// Encodes and decodes the bodies of ``AgentRoute``.
package enum AgentBody {
    package static func encode(_ value: some Encodable) throws -> [UInt8]? {
        if value is NoContent { return nil }
        if let text = value as? String { return Array(text.utf8) }
        return Array(try StatusCoding.encoder().encode(value))
    }

    package static func decode<Value: Decodable>(_ bytes: some Collection<UInt8>) throws -> Value {
        if let nothing = NoContent() as? Value { return nothing }
        if Value.self == String.self, let text = String(decoding: bytes, as: UTF8.self) as? Value { return text }
        return try StatusCoding.read(Value.self, from: Data(bytes))
    }
}
