import Escaping

/// The requests that a route matches, written as `name` or `name/path`.
package struct RouteKey: Sendable, Hashable, CustomStringConvertible {
    /// The host name in lower-case ASCII. A leading `*` matches one label.
    package var name: String
    /// The path prefix in lower case, such as `/api`. It is empty if the route matches the whole name.
    package var path: String

    package init(name: String, path: String = "") {
        self.name = name
        self.path = path
    }

    /// Splits a route that has already been validated.
    package init(_ text: String) {
        self.init(name: text.bytes(before: "/"), path: text.bytes(after: "/").map { "/" + $0 } ?? "")
    }

    package var description: String { name + path }
    package var isWildcard: Bool { name.utf8.starts(with: "*.".utf8) }

    /// Whether the route's name matches a host name, exactly or as a wildcard.
    package func matches(name other: String) -> Bool {
        name == other || isWildcard && name.bytes(after: ".") == other.bytes(after: ".")
    }

    /// Whether this route matches every request that the other one matches.
    package func covers(_ other: RouteKey) -> Bool {
        matches(name: other.name) && (other.path + "/").utf8.starts(with: (path + "/").utf8)
    }

    /// The order in which routes are tried: exact names before wildcards, and the longest path of a name first.
    package static func precedes(_ left: RouteKey, _ right: RouteKey) -> Bool {
        if left.isWildcard != right.isWildcard { return right.isWildcard }
        if left.name != right.name { return left.name < right.name }
        return (right.path.utf8.count, left.path) < (left.path.utf8.count, right.path)
    }
}
