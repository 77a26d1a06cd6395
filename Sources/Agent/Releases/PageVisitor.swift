import Engines
import Escaping
import Estate
import Systems

/// Visits pages of one stack. Every request goes to Caddy on this host or to one of the stack's tasks, whatever its URL
/// says.
struct PageVisitor: Sendable {
    enum Destination {
        case edge
        /// A task that gets visitors, without the way through Caddy.
        case anyTask
        /// The task at this position among those that get visitors.
        case task(Int)
        /// The task that gets no visitors yet, if the route has one.
        case newTask
    }

    struct Visit: Sendable {
        var outcome: PageCheck.Outcome
        /// The status of the last response, or nil if there was none.
        var status: Int?

        var failure: String? { if case .failed(let text) = outcome { text } else { nil } }
        var kind: ReleaseProbe.Problem.Kind { (502...504).contains(status ?? 502) ? .unavailable : .error }
    }

    /// The number of pages that are requested at the same time.
    private static let width = 8

    let table: RoutingTable
    let scope: ProbeScope
    /// The time that a page may take. Caddy waits 15 s for a task.
    var deadline = Duration.seconds(16)
    private let context: AgentContext
    private let keys: [RouteKey]

    init(context: AgentContext, table: RoutingTable, stack: String) {
        let routes: [RoutingTable.Route] = table.withoutRelayedPorts.routes
        var others: [String] = routes.filter { $0.stack != stack }.map(\.host) + table.edgeRoutes
        if let console = context.settings.wayIn?.consoleName { others.append(console) }
        scope = ProbeScope(own: routes.filter { $0.stack == stack }.map(\.host), others: others)
        self.context = context
        self.table = table
        keys = table.keys
    }

    /// Returns the visits in the order of the checks.
    func visit(_ checks: [PageCheck], at destination: Destination = .edge) async throws -> [Visit] {
        try await withThrowingTaskGroup(of: (Int, Visit).self) { group in
            var visits = [Visit](repeating: Visit(outcome: .good), count: checks.count)
            for (index, check) in checks.enumerated() {
                if index >= Self.width, let (done, visit) = try await group.next() { visits[done] = visit }
                group.addTask { (index, try await visit(check, at: destination)) }
            }
            for try await (done, visit) in group { visits[done] = visit }
            return visits
        }
    }

    private func visit(_ check: PageCheck, at destination: Destination) async throws -> Visit {
        // A route that the operator has removed in the meantime does not count against the release.
        guard var visit = PageVisit(check, within: scope) else { return Visit(outcome: .good) }
        while true {
            guard let response = try? await request(&visit, at: destination) else {
                try Task.checkCancellation()
                return Visit(outcome: visit.withoutResponse)
            }
            let outcome = visit.receive(
                status: response.status,
                location: response.header("Location"),
                cookies: response.cookies,
                body: response.text
            )
            if let outcome { return Visit(outcome: outcome, status: response.status) }
        }
    }

    private func request(_ visit: inout PageVisit, at destination: Destination) async throws -> Wire.Response {
        let page = visit.target
        let key: RouteKey? = RouteKey.receiving(host: page.host, path: page.path, among: keys)
        let options = table.rules.options(of: key?.description ?? "")
        guard let key, options.isPlainHTTP, let task = task(of: key.description, at: destination) else {
            // The cookie passes the page's login, whose 401 would hide a broken application.
            if options.login != nil, let cookie = ProbePass.cookie(for: page.host) { visit.add(cookie: cookie) }
            let headers: [(String, String)] = visit.headers + [(EdgePages.probeHeader, "update")]
            return try await wire(to: edge(for: page.host)).send(.get, page.path, headers: headers)
        }
        var (path, headers) = (page.path, visit.headers)
        headers += [("X-Forwarded-Host", page.host), ("X-Forwarded-For", "127.0.0.1"), ("Connection", "close")]
        if options.stripsPath == true {
            let rest = String(decoding: path.utf8.dropFirst(key.path.utf8.count), as: UTF8.self)
            path = "/" + rest.trimmingBytePrefix("/")
            headers.append(("X-Forwarded-Prefix", key.path))
        }
        return try await wire(to: "\(task.address):\(task.port)").send(.get, path, headers: headers)
    }

    private func task(of route: String, at destination: Destination) -> RoutingTable.Upstream? {
        let found: RoutingTable.Route? = table.routes.first { $0.host == route }
        switch destination {
        case .edge: return nil
        case .anyTask: return found?.upstreams.first
        case .task(let index): return found?.upstreams.dropFirst(index).first
        case .newTask: return found?.candidates?.first
        }
    }

    private func edge(for name: String) -> String {
        // The tunnel's visitors arrive over loopback, so Caddy hides private names there.
        let isPrivate: Bool = context.settings.wayIn.map { $0.hasTunnel && $0.internalNames.contains(name) } ?? false
        return "\(isPrivate ? context.settings.address : "127.0.0.1"):\(context.settings.edgePort)"
    }

    private func wire(to server: String) -> Wire {
        Wire(http: context.http, base: "http://\(server)", deadline: deadline)
    }
}
