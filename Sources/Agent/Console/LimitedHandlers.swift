import AgentAPI
import AsyncHTTPClient
import Engines
import Escaping
import HTTPTypes
import Hummingbird
import NIOCore
import Platform
import Systems
import Timeouts

/// The API for console users who are limited to some stacks. Each route reads the whole report from the agent's own
/// socket, and responds with the part that ``StackScope`` allows.
struct LimitedHandlers: Sendable {
    /// The number of the estate's newest events among which a user's own are sought.
    private static let eventDepth = 1000
    /// How often an open log checks that its stacks have not been removed.
    private static let recheckInterval = Duration.seconds(5)

    let sessions: LoginSessions
    let agent: AgentClient
    /// Returns the estate's services if they are known without asking the Swarm.
    let cachedServices: @Sendable () async -> [ServiceStatus]?

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(ConsoleAPI.limitedVisitor.limited) { call -> LimitedVisitor in
            guard let holder = await sessions.holder(ofSession: call.request.consoleSession), let limit = holder.limit
            else { throw Self.refusal }
            return LimitedVisitor(person: holder.person, limit: limit)
        }
        router.accept(StatusAPI.nextChange.limited) { call in
            _ = try await requireLimit(of: call.request.consoleSession)
            _ = try await read(StatusAPI.nextChange)
        }
        relay(StatusAPI.estate.query("followed", true).query("pages", true), on: router) { $0.limited($1) }
        relay(SwarmAPI.estateContainers, on: router) { $0.limited($1) }
        relay(JournalAPI.estateEvents.query("limit", Self.eventDepth), on: router) { $0.limited($1) }
        relay(MonitoringAPI.alerts, on: router) { $0.limited($1) }
        relay(MonitoringAPI.day, on: router) { $0.limited($1) }
        relay(VolumesAPI.estate, on: router) { $0.limited($1) }
        router.serve(ConsoleAPI.details.limited) { call in try await details(call) }
        router.serve(MonitoringAPI.graphs.limited) { call in try await graphs(call) }
        router.serveRaw(LogsAPI.stream.limited) { call in try await logs(call) }
    }

    /// Returns the scope of a session that may run the command, and throws for any other.
    func authorize(_ request: ConsoleCommandRequest) async throws -> StackScope {
        let scope: StackScope = try await currentScope(of: request.session)
        var jobs: [JobStatus] = []
        if request.words.first == "jobs" { jobs = try await read(JobsAPI.estate) }
        guard scope.allows(request, jobs: jobs) else { throw Self.refusal }
        return scope
    }

    /// Serves the limited form of a report. The caller's query is ignored.
    private func relay<Value: Codable & Sendable>(
        _ route: AgentRoute<NoContent, Value>,
        on router: Router<BasicRequestContext>,
        limiting: @escaping @Sendable (StackScope, Value) -> Value
    ) {
        router.serve(route.limited) { call -> Value in
            let scope: StackScope = try await currentScope(of: call.request.consoleSession)
            let whole: Value = try await read(route)
            return limiting(scope, whole)
        }
    }

    private func details(_ call: AgentCall<NoContent>) async throws -> ConsoleDetails {
        let scope: StackScope = try await currentScope(of: call.request.consoleSession)
        let names: [String] = (call.query("reports") ?? "").splitBytes(at: ",")
        let reports: [ConsoleDetails.Report] = names.compactMap { ConsoleDetails.Report(rawValue: $0) }
        let service: String? = call.query("service").flatMap { scope.owns(service: $0) ? $0 : nil }
        let selection = ConsoleDetails.Selection(reports, service: service)
        let whole: ConsoleDetails = try await read(ConsoleAPI.request(for: selection))
        return scope.limited(whole, service: service)
    }

    private func graphs(_ call: AgentCall<NoContent>) async throws -> [MetricGraph] {
        let scope: StackScope = try await currentScope(of: call.request.consoleSession)
        guard let seconds = Int(call.query("seconds") ?? ""),
            let query = scope.trafficQuery(for: call.query("query") ?? "", seconds: seconds)
        else { throw Self.refusal }
        return try await read(MonitoringAPI.graphs.query("query", query).query("seconds", seconds))
    }

    /// Streams or searches logs. The stream ends when the session, the limit or one of the stacks does.
    private func logs(_ call: AgentCall<NoContent>) async throws -> Response {
        let session: String = call.request.consoleSession
        let scope: StackScope = try await currentScope(of: session)
        guard var query = LogsAPI.read({ call.query($0) }), !scope.stacks.isEmpty else { throw Self.refusal }
        query.stacks = scope.stacks
        // A host runs only two searches at a time, and the operator must get a turn.
        if query.pattern != nil { query.seconds = min(query.seconds ?? 20, 20) }
        guard let chunks = try? await agent.open(LogsAPI.request(for: query).target) else { throw Self.unavailable }
        return Response(
            status: .ok,
            headers: [.contentType: LogRecords.contentType],
            body: ResponseBody { writer in
                var checked = TaskClock.now
                // A quiet log sends an empty line several times a second.
                for try await chunk in chunks {
                    guard await sessions.holder(ofSession: session)?.limit == scope.limit else { break }
                    if TaskClock.now - checked > Self.recheckInterval {
                        guard try await currentScope(of: session).stacks == scope.stacks else { break }
                        checked = TaskClock.now
                    }
                    try await writer.write(chunk)
                }
                try await writer.finish(nil)
            }
        )
    }

    private func requireLimit(of session: String) async throws -> StackLimit {
        guard let limit = await sessions.holder(ofSession: session)?.limit else { throw Self.refusal }
        return limit
    }

    private func currentScope(of session: String) async throws -> StackScope {
        let limit: StackLimit = try await requireLimit(of: session)
        let routes: [RouteStatus] = try await read(EdgeAPI.routes)
        if let services = await cachedServices() { return StackScope(limit, services: services, routes: routes) }
        return StackScope(limit, services: try await read(SwarmAPI.services), routes: routes)
    }

    /// Reads a report. It hides the cause of a failure, which may name another stack.
    private func read<Value: Decodable & Sendable>(_ route: AgentRoute<NoContent, Value>) async throws -> Value {
        guard let value = try? await agent.get(route) else { throw Self.unavailable }
        return value
    }

    private static let refusal = AgentResponses.Refusal(
        .forbidden,
        "this session is not allowed to make this request",
        isPlainText: true
    )
    private static let unavailable = AgentResponses.Refusal(
        .serviceUnavailable,
        "the estate's state cannot be read now; try again in a minute",
        isPlainText: true
    )
}
