/// How the edge treats the requests of a route. An option that is not set has its default.
package struct RouteOptions: Sendable, Hashable, Codable {
    /// The protocol of a target that does not speak plain HTTP/1.1.
    package enum Scheme: String, Sendable, Codable {
        case https, h2c
    }

    /// How the certificate of an HTTPS target is verified.
    package enum Trust: Sendable, Hashable, Codable {
        /// Every certificate is accepted.
        case any
        /// The certificate must be issued for the name by one of the roots, which are base64-encoded DER.
        case roots(certificates: [String], name: String)
    }

    /// A server that is not part of the Swarm.
    package struct OutsideTarget: Sendable, Hashable, Codable {
        /// A host name or an IP address, without brackets.
        package var host: String
        package var port: Int
    }

    package struct Redirect: Sendable, Hashable, Codable {
        /// The target as `name[/path]`, which keeps the visitor's scheme, or as a URL. It has no trailing slash.
        package var target: String
        package var isTemporary = false
        /// True if the operator wrote a slash after the target's path, and nil otherwise.
        package var endsInSlash: Bool?

        /// The target as the operator wrote it.
        package var text: String { endsInSlash == true ? target + "/" : target }
    }

    package var outside: OutsideTarget?
    package var redirect: Redirect?
    package var scheme: Scheme?
    package var trust: Trust?
    package var stripsPath: Bool?
    /// The IPv4 and IPv6 ranges that may use the route, in CIDR notation.
    package var allow: [String]?
    /// The people and groups who may use the route. An empty list admits nobody.
    package var login: [String]?
    /// True if the route's stack is not published. Its ``login`` is then empty, and only an operator's link opens it.
    package var isUnpublished: Bool?
    /// The path prefixes that need no login. They include the route's own path. See ``OpenPath``.
    package var openPaths: [String]?
    package var headers: [String: String]?
    package var removedHeaders: [String]?
    package var hstsSeconds: Int?
    package var uploadBytes: Int?
    package var timeoutSeconds: Int?
    package var compresses: Bool?
    package var isLogged: Bool?
    /// True if the route also responds over plain HTTP, instead of redirecting to HTTPS.
    package var servesHTTP: Bool?

    package init() {}

    /// Whether the route refuses some visitors.
    package var isGuarded: Bool { allow != nil || login != nil }
    /// Whether the route leads to a service of a stack.
    package var needsService: Bool { outside == nil && redirect == nil }
}
