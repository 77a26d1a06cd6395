import AgentAPI
import Estate
import FoundationEssentials
import HTTPTypes
import Hummingbird
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// The part of the agent that provides Caddy's error and maintenance pages.
struct PagesPart: AgentPart {
    let system = SystemName("pages")
    let peerPostPaths: Set<String> = [MaintenanceAPI.refresh.path]
    private let controller: PageController
    private let journal: Journal

    init(_ context: AgentContext) {
        journal = context.journal
        controller = PageController(
            host: context.settings.host,
            store: PageStore(path: context.paths.maintenance, directory: context.paths.pages),
            peers: context.peers,
            table: { await context.table.current() }
        )
    }

    var services: [any Service] { [controller] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(MaintenanceAPI.state) { _ in await controller.store.state }
        router.serve(MaintenanceAPI.notices) { _ in
            await controller.fetch()
            return await controller.store.state.notices
        }
        router.serve(MaintenanceAPI.refresh) { _ in
            await controller.fetch()
            let state = await controller.store.state
            if let problem = await controller.write() {
                throw AgentResponses.Refusal(.serviceUnavailable, problem, isPlainText: true)
            }
            return state
        }
        router.serve(MaintenanceAPI.change) { call in
            let request = try await call.body()
            let outcome = await controller.change(request)
            if outcome.refusal == nil { await record(request) }
            return outcome
        }
    }

    private func record(_ request: MaintenanceRequest) async {
        await journal.note(
            who: request.who,
            what: request.message == nil ? "maintenance off" : "maintenance on",
            subject: request.routes.joined(separator: ", "),
            detail: request.message ?? ""
        )
    }

    func health() async -> SystemHealth? {
        var health = SystemHealth()
        for notice in await controller.store.state.notices {
            health.notes.append("\(notice.route) shows a maintenance page; `\(notice.endCommand)` ends it")
        }
        if let problem = await controller.store.problem {
            health.notes.append("\(controller.host) cannot update its error and maintenance pages: \(problem)")
        }
        return health.notes.isEmpty ? nil : health
    }

    func metrics(_ page: inout MetricsPage) async {
        let closed = await controller.store.closed.sorted { $0.key < $1.key }
        page.family("trivet_route_maintenance", "gauge", "1 while a route shows a maintenance page.")
        for (route, _) in closed { page.sample([("route", route)], 1) }
        page.family("trivet_route_maintenance_seconds", "gauge", "Duration of a route's maintenance so far.")
        for (route, notice) in closed {
            page.sample(
                [("route", route), ("name", RouteKey(route).name)],
                Int(TaskClock.date.timeIntervalSince(notice.since))
            )
        }
    }
}
