import EngineTypes

/// The parts of Caddy's JSON configuration that Trivet writes, with Caddy's field names.
extension CaddyConfiguration {
    struct Document: Encodable {
        var admin: Admin
        var apps: Apps
        var logging: Logging
        var storage: Storage?
    }

    struct Admin: Encodable { var listen: String }

    struct Apps: Encodable {
        var http: HTTP
        var tls: TLS?
    }

    struct Storage: Encodable {
        var module = "file_system"
        var root: String
    }

    struct HTTP: Encodable {
        enum CodingKeys: String, CodingKey {
            case gracePeriod = "grace_period"
            case servers
        }
        var gracePeriod: String
        var servers: [String: Server]
    }

    struct Logging: Encodable {
        struct Log: Encodable {
            var exclude: [String]?
            var include: [String]?
            var level: String
            var writer: JSONValue?
            var encoder: JSONValue?
        }
        var logs: [String: Log]
    }

    struct AutomaticHTTPS: Encodable {
        enum CodingKeys: String, CodingKey {
            case disable, skip
            case disableRedirects = "disable_redirects"
        }
        var disable = true
        var disableRedirects: Bool?
        var skip: [String]?
    }

    /// An empty TLS connection policy, with which Caddy serves the certificate for the requested name.
    struct ConnectionPolicy: Encodable {}

    struct Server: Encodable {
        enum CodingKeys: String, CodingKey {
            case automaticHTTPS = "automatic_https"
            case idleTimeout = "idle_timeout"
            case maxHeaderBytes = "max_header_bytes"
            case readHeaderTimeout = "read_header_timeout"
            case connectionPolicies = "tls_connection_policies"
            case errors, listen, routes, logs
        }
        struct Errors: Encodable { var routes: [Route] }
        var automaticHTTPS: AutomaticHTTPS
        var errors: Errors
        var idleTimeout: String
        var listen: [String]
        var maxHeaderBytes: Int
        var readHeaderTimeout: String
        var routes: [Route]
        var connectionPolicies: [ConnectionPolicy]?
        var logs: JSONValue?
    }

    struct Route: Encodable, Sendable {
        struct Match: Encodable {
            struct Remote: Encodable {
                var ranges: [String]
                var forwarded: Bool?
            }
            enum CodingKeys: String, CodingKey {
                case expression, host, method, not, path, header, file, vars
                case scheme = "protocol"
                case pathPattern = "path_regexp"
                case remote = "remote_ip"
                case headerPatterns = "header_regexp"
            }
            var expression: String?
            var host: [String]?
            var method: [String]?
            var not: [Match]?
            var path: [String]?
            var remote: Remote?
            var headerPatterns: JSONValue?
            var header: [String: [String]]?
            var file: JSONValue?
            var vars: [String: [String]]?
            var scheme: String?
            var pathPattern: [String: String]?
        }
        var handle: [Handler]
        var match: [Match]?
        var terminal: Bool?
    }

    /// One of Caddy's HTTP handler modules with its settings.
    struct Handler: Encodable, Sendable {
        private struct Subroute: Encodable {
            var handler = "subroute"
            var routes: [Route]
        }

        var fields: JSONValue = [:]
        private var routes: [Route]?

        init(_ name: String, _ fields: [String: JSONValue]) {
            self.fields = .object(fields)
            self.fields["handler"] = .string(name)
        }

        /// Creates a handler that runs every matching route in turn, until one responds.
        init(routes: [Route]) { self.routes = routes }

        func encode(to encoder: any Encoder) throws {
            guard let routes else { return try fields.encode(to: encoder) }
            try Subroute(routes: routes).encode(to: encoder)
        }
    }

    typealias Match = Route.Match

    static func list(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }

    /// A replacement within a header's value.
    static func substitution(of pattern: String, by text: String = "") -> JSONValue {
        ["search_regexp": .string(pattern), "replace": .string(text)]
    }

    /// Changes the headers of a response just before it is sent, when the application's headers are known.
    static func changingResponse(_ changes: JSONValue) -> Handler {
        var deferred = changes
        deferred["deferred"] = true
        return Handler("headers", ["response": deferred])
    }
}
