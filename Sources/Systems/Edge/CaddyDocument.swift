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

    enum Disabled {
        struct KeepAlive: Encodable { var enabled = false }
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

    struct Route: Encodable {
        struct Match: Encodable {
            struct Remote: Encodable { var ranges: [String] }
            enum CodingKeys: String, CodingKey {
                case expression, host, method, not, path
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
        }
        var handle: [Handler]
        var match: [Match]?
        var terminal: Bool?
    }

    struct Handler: Encodable {
        enum CodingKeys: String, CodingKey {
            case handler, upstreams, transport, body, headers, request
            case loadBalancing = "load_balancing"
            case dynamicUpstreams = "dynamic_upstreams"
            case statusCode = "status_code"
            case trustedProxies = "trusted_proxies"
            case buffersRequests = "buffer_requests"
            case longestBuffer = "max_buffer_size"
        }
        var handler: String
        var dynamicUpstreams: DynamicUpstreams?
        var upstreams: [Upstream]?
        var loadBalancing: LoadBalancing?
        var transport: Transport?
        var trustedProxies: [String]?
        var buffersRequests: Bool?
        var longestBuffer: Int?
        var statusCode: Int?
        var body: String?
        /// The headers of a static response, or the changes that a proxy makes to headers.
        var headers: JSONValue?
        /// The changes that the handler `headers` makes to a request.
        var request: JSONValue?
    }

    struct Upstream: Encodable { var dial: String }

    struct LoadBalancing: Encodable {
        struct Methods: Encodable { var method: [String] }
        struct Policy: Encodable { var policy: String }
        enum CodingKeys: String, CodingKey {
            case retryMatch = "retry_match"
            case selectionPolicy = "selection_policy"
            case tryDuration = "try_duration"
            case tryInterval = "try_interval"
        }
        var retryMatch: [Methods]
        var selectionPolicy: Policy
        var tryDuration: String
        var tryInterval: String
    }

    struct Resolver: Encodable { var addresses: [String] }

    struct DynamicUpstreams: Encodable {
        var name: String
        var refresh: String
        var resolver: Resolver
        var source: String
    }

    struct Transport: Encodable {
        enum CodingKeys: String, CodingKey {
            case dialTimeout = "dial_timeout"
            case keepAlive = "keep_alive"
            case `protocol`, resolver
        }
        var dialTimeout: String
        var keepAlive: Disabled.KeepAlive
        var `protocol`: String
        var resolver: Resolver
    }
}
