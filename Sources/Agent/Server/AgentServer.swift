import AgentAPI
import Engines
import FoundationEssentials
import Hummingbird
import NIOCore
import Platform
import Systems

/// The agent's HTTP API, served on its Unix socket and to its peers.
struct AgentServer: Sendable {
    let status: StatusReader
    let tableController: RoutingTableController
    let journal: Journal
    let metrics: Metrics
    let swarm: SwarmHandlers
    let consoleGate: ConsoleGate
    let parts: [any AgentPart]

    /// Builds the API router.
    ///
    /// - Parameter isForPeers: allows only the few changes that agents request from each other. All others need the
    ///   root-only socket. See docs/internals/security.md, "What a stolen host certificate can do".
    func router(isForPeers: Bool) -> Router<BasicRequestContext> {
        let router = Router()
        if isForPeers { router.add(middleware: PeerAllowlist(parts: parts)) }
        router.serve(StatusAPI.health) { _ in "ok\n" }
        router.serveRaw(StatusAPI.metrics) { _ in await metrics.answer() }
        addStatus(to: router)
        swarm.add(to: router)
        addEvents(to: router)
        for part in parts { part.addRoutes(to: router, isForPeers: isForPeers) }
        return router
    }

    /// Builds the restricted API for the public console process: the data for its pages, and the parts' console routes.
    func routerForConsole() -> Router<BasicRequestContext> {
        let router = Router()
        // The gate goes first, because a middleware applies only to the routes that are added after it.
        router.add(middleware: consoleGate)
        for part in parts { part.addConsoleRoutes(to: router) }
        let all = self.router(isForPeers: true).buildResponder()
        let shown = [
            StatusAPI.estate.path, StatusAPI.nextChange.path, SwarmAPI.estateContainers.path,
            JournalAPI.estateEvents.path, MonitoringAPI.alerts.path, MonitoringAPI.day.path, BackupsAPI.estate.path,
            VolumesAPI.estate.path,
        ]
        for path in shown {
            router.get(RouterPath(path)) { request, context in try await all.respond(to: request, context: context) }
        }
        return router
    }

    private func addStatus(to router: Router<BasicRequestContext>) {
        router.serve(StatusAPI.host) { call in
            if let subject = call.statusSubject { return await status.host(only: subject) }
            return await status.host()
        }
        router.serve(SwarmAPI.dockerStart) { _ in DockerProcess.running?.noted }
        router.serve(StatusAPI.estate) { call in
            if let subject = call.statusSubject { return await status.estate(only: subject) }
            let isFollowed = call.query("followed") == "true"
            return await status.estate(isFollowed: isFollowed, withPages: call.query("pages") == "true")
        }
        router.accept(StatusAPI.nextChange) { _ in
            try await tableController.awaitActivity(upTo: .seconds(4))
        }
        router.serve(StorageAPI.estate) { _ in
            guard let report = await status.storageReport() else {
                throw AgentResponses.Refusal(
                    .serviceUnavailable,
                    "volumes are not configured on this host yet; run `trivet apply`"
                )
            }
            return report
        }
        router.serve(SwarmAPI.estateContainers) { _ in await status.estateContainers() }
        router.serve(SwarmAPI.containers) { _ in
            try await status.containers()
        }
        router.serve(SwarmAPI.services) { call in
            try await call.request.isLocal ? status.localServices() : status.services()
        }
    }

    private func addEvents(to router: Router<BasicRequestContext>) {
        router.serve(JournalAPI.events) { call in
            try await journal.entries(call.request.eventFilter, limit: call.request.limit)
        }
        router.serve(JournalAPI.estateEvents) { call in
            try await estateEvents(call.request)
        }
        router.accept(JournalAPI.record) { call in
            guard let note = try? await call.body() else {
                throw AgentResponses.Refusal(.badRequest, "an event needs the fields who, what, subject and detail")
            }
            try await journal.record(note)
        }
    }

    private func estateEvents(_ request: Request) async throws -> EstateEvents {
        let filter = request.eventFilter
        async let others = status.peers.ask(JournalAPI.events.selecting(filter).query("limit", request.limit))
        var merged = EstateEvents(events: try await journal.entries(filter, limit: request.limit))
        for reply in await others {
            merged.events += (reply.value ?? []).filter(filter.admits)
            merged.missing[reply.peer.name] = reply.problem
        }
        merged.events.sort { ($0.time, $0.host, $0.id) > ($1.time, $1.host, $1.id) }
        merged.removeCopies()
        merged.events = Array(merged.events.prefix(request.limit))
        return merged
    }
}

extension AgentCall {
    fileprivate var statusSubject: StatusSubject? {
        query(Substring(StatusSubject.parameter)).flatMap { StatusSubject(rawValue: $0) }
    }
}

extension Request {
    /// Whether the request must be served from this host alone. Peers set this to prevent further forwarding.
    var isLocal: Bool { uri.queryParameters["local"] == "true" }

    var eventFilter: EventFilter {
        let names: [String] = uri.queryParameters["names"]?.split(separator: ",").map(String.init) ?? []
        return EventFilter(since: time("since"), until: time("until"), names: names)
    }

    /// Reads a query parameter that is given as Unix time.
    private func time(_ name: Substring) -> Date? {
        uri.queryParameters[name].flatMap { Double($0) }.flatMap {
            (0...1e11).contains($0) ? Date(timeIntervalSince1970: $0) : nil
        }
    }

    var limit: Int { max(0, min(uri.queryParameters["limit"].flatMap { Int($0) } ?? 100, 10_000)) }
}
