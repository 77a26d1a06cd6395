import EngineTypes
import Engines
import Estate
import Systems

/// Requests the pages by which a stack's releases are judged.
struct PageProbe: Sendable {
    let context: AgentContext
    /// No request goes to a route of another stack.
    let stack: String
    private let watches: [PageCheck]

    init(of stack: String, _ updates: UpdateStarter) {
        context = updates.context
        self.stack = stack
        watches = updates.store.stacks.first { $0.stack == stack }?.watches ?? []
    }

    /// Records which pages and ports work, and so can judge the next release.
    func baseline(of all: [Docker.Service], tasks: [Docker.Task]) async throws -> Release.Baseline {
        let services: [Docker.Service] = all.filter { !$0.isJob && $0.isWanted }
        let routes: [String] = services.flatMap(\.routeHosts)
        var baseline = Release.Baseline()
        guard !routes.isEmpty else { return baseline }
        async let errors = RouteErrors(peers: context.peers.without(Set(context.suspects.current)))
            .count(routes, within: 600)
        let visitor = await visitor()
        baseline.closed = await RoutePorts(visitor.table, over: context.http).closed(of: services, tasks: tasks)
        let open: [String] = routes.filter { !baseline.closed.contains($0) }
        let watched: [PageCheck] = watches.filter { visitor.scope.route(of: $0).map(open.contains) == true }
        let fronts: [String] = open.filter(hasFrontPage)
        let checks: [PageCheck] = fronts.map(PageCheck.frontPage) + watched.filter { !$0.expectsServerError }
        let visits = try await visitor.visit(checks)
        baseline.pages = zip(checks, visits).compactMap { $0.withBaseline($1.outcome) }
        baseline.failing = baseline.closed + zip(fronts, visits).filter { $1.failure != nil }.map(\.0)
        baseline.errors = await errors
        return baseline
    }

    /// Makes the requests that a trial has asked for. It does not count errors.
    func findings(_ probe: ReleaseProbe, _ seen: ReleaseTrial.Observation) async throws -> ReleaseProbe.Findings {
        var findings = ReleaseProbe.Findings()
        let visitor = await visitor()
        let asked: [String] = probe.awaitedRoutes + probe.failingRoutes
        let routed: [Docker.Service] = seen.services.filter { $0.routeHosts.contains(where: asked.contains) }
        let closed: [String] = await RoutePorts(visitor.table, over: context.http).closed(of: routed, tasks: seen.tasks)
        for route in closed.filter(probe.awaitedRoutes.contains).reversed() {
            let problem = ReleaseProbe.Problem("\(route) accepted no connection", kind: .closedPort, route: route)
            if probe.newRoutes.contains(route) { findings.unproven = problem } else { findings.regression = problem }
        }
        guard findings.regression == nil else { return findings }
        findings.regression = try await regression(among: probe.pages, holds: !probe.heldServices.isEmpty, visitor)
        // Caddy may not know a new route yet, so its task is asked directly.
        let others: [String] = (probe.newRoutes + probe.failingRoutes).filter {
            !closed.contains($0) && hasFrontPage($0)
        }
        for (route, visit) in zip(others, try await visitor.visit(others.map(PageCheck.frontPage), at: .anyTask)) {
            guard let text = visit.failure else { continue }
            guard probe.newRoutes.contains(route) else {
                findings.remarks.append(text)
                continue
            }
            findings.unproven = findings.unproven ?? ReleaseProbe.Problem(text, kind: visit.kind, route: route)
        }
        return findings
    }

    /// Describes the stack's front pages that respond with a server error, by route.
    func failures() async throws -> (failing: [String: String], routes: Int) {
        let visitor = await visitor()
        let routes = visitor.table.withoutRelayedPorts.routes.filter { $0.stack == stack && $0.isPaused != true }
        var failing: [String: String] = [:]
        for route in routes where route.upstreams.isEmpty { failing[route.host] = "\(route.host) has no healthy task" }
        let served: [String] = routes.map(\.host).filter { failing[$0] == nil && hasFrontPage($0) }
        for (route, visit) in zip(served, try await visitor.visit(served.map(PageCheck.frontPage))) {
            failing[route] = visit.failure
        }
        return (failing, routes.count)
    }

    /// Returns the first page that is worse than before the release.
    private func regression(among checks: [PageCheck], holds: Bool, _ visitor: PageVisitor) async throws
        -> ReleaseProbe.Problem?
    {
        for (check, visit) in zip(checks, try await visitor.visit(checks, at: holds ? .newTask : .edge)) {
            guard let text = check.regression(in: visit.outcome) else { continue }
            // If the old tasks fail too, holding the new one back protects nobody. The edge's responses decide then.
            if holds, let old = try await visitor.visit([check], at: .anyTask).first,
                check.regression(in: old.outcome) != nil
            {
                continue
            }
            var problem = ReleaseProbe.Problem(text, kind: visit.kind, route: visitor.scope.route(of: check))
            if case .doubtful = visit.outcome, visit.status ?? 0 >= 400 {
                problem.advice = "If that is intended, give the page an `http` watch with this `status`, and apply."
            }
            return problem
        }
        return nil
    }

    private func hasFrontPage(_ route: String) -> Bool { !PageCheck.isErrorIntended(on: route, by: watches) }

    private func visitor() async -> PageVisitor {
        PageVisitor(context: context, table: await context.table.current() ?? RoutingTable(), stack: stack)
    }
}
