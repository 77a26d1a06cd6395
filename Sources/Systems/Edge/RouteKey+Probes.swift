import Escaping
package import Estate

extension RouteKey {
    /// The host name by which Trivet tests the route. A wildcard is tested by one of the names that it matches.
    package var probedName: String { name.replacingBytes("*", with: "trivet-check") }

    /// Returns the route that receives a request. The path may have a query.
    package static func receiving(host: String, path: String, among routes: [RouteKey]) -> RouteKey? {
        let request = RouteKey(name: host, path: path.bytes(before: "?").lowercased())
        return routes.filter { $0.covers(request) }.min(by: RouteKey.precedes)
    }
}

extension StackSpec {
    /// The distinct host names of the stack's routes, without wildcards.
    package var exactHostNames: [String] { routes.filter { !$0.key.isWildcard }.map(\.hostName).unique }
}
