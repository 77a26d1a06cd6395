import AgentAPI
import Escaping
package import Estate
import Planning
package import Systems
import Workspace

/// Searches visitors' requests on all hosts.
package struct RequestsClient: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    /// - Parameter route: a route, or a host name for all of its routes.
    package func search(_ unrestricted: RequestQuery, route: String?) async throws -> RequestReport {
        let estate = try workspace.draft()
        var query = unrestricted
        if let route { try Self.restrict(&query, to: route, among: estate.routeKeys) }
        let timeout = Double(RequestsAPI.searchSeconds + 20)
        var report = try await EstateClient(context).send(RequestsAPI.estate, query, to: estate.hosts, within: timeout)
        guard estate.hosts.contains(where: { report.missing[$0.name] == nil }) else {
            let reasons: [String] = report.missing.map { "\($0.key): \($0.value)" }
            throw Failure(
                .failed,
                "no host could search its requests",
                words: reasons.sorted().joined(separator: "\n"),
                next: "run `trivet apply`, or check `journalctl -u trivet-requests` on a host"
            )
        }
        if estate.logs.requests == .off, query.limit != nil {
            report.warnings.append("Requests are only counted, because `logs.requests` is off. Use --summary.")
        }
        return report
    }

    /// Restricts a query to the routes that the operator's text means.
    package static func restrict(_ query: inout RequestQuery, to text: String, among known: [RouteKey]) throws {
        var wanted = RouteKey(text.lowercased())
        wanted.name = HostName.ascii(wanted.name) ?? wanted.name
        let hasPath = !wanted.path.isEmpty
        if wanted.path.hasByteSuffix("/") { wanted.path.removeLast() }
        let candidates: [RouteKey] = known.filter { !hasPath || $0.path == wanted.path }
        var found: [RouteKey] = candidates.filter { $0.name == wanted.name }
        if found.isEmpty {
            found = candidates.filter { $0.matches(name: wanted.name) }
            query.name = wanted.name
        }
        guard !found.isEmpty else {
            throw Failure.unknown(
                "the estate has no route",
                [text],
                among: known.map(\.description),
                listing: "trivet routes"
            )
        }
        query.routes = found.map(\.description)
    }
}
