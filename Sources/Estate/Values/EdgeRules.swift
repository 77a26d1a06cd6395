/// Everything that the estate file says about routes, apart from the services that they lead to.
///
/// The rules are stored apart from the services, because a service's labels roll back with a failed deployment.
package struct EdgeRules: Sendable, Equatable, Codable {
    /// The options by `RouteKey`, with inherited guards filled in. A route without options has no entry.
    package var routes: [String: RouteOptions] = [:]
    /// The members of each group of people.
    package var groups: [String: [String]] = [:]
    /// The HTML that replaces the built-in template of error and maintenance pages.
    package var page: String?

    package init() {}

    package func options(of route: String) -> RouteOptions { routes[route] ?? RouteOptions() }
}
