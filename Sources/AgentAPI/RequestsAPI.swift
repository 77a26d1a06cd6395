package import Systems

/// The routes that search visitors' requests. They change nothing.
package enum RequestsAPI {
    /// The seconds after which a host ends its search and returns what it has found.
    package static let searchSeconds = 20
    package static let host = AgentRoute<RequestQuery, RequestReport>(.post, "/v1/requests")
    package static let estate = AgentRoute<RequestQuery, RequestReport>(.post, "/v1/estate/requests")
}
