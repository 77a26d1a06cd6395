package import AgentAPI
import FoundationEssentials
import HTTPTypes
import Hosts
import Hummingbird
import Logging
import NIOCore
package import Planning
import Platform
import Systems

/// The console's backend, which supplies data for the pages and runs actions.
package protocol ConsoleSource: Sendable {
    /// Streams snapshots of the estate until the host is lost or the callback returns false.
    func follow(_ hear: @escaping @Sendable (Snapshot) async -> Bool) async throws
    /// Sends a GET request to an agent, and returns the response body.
    func text(at target: String) async throws -> String
    /// Connects to an agent, and passes the function that reads its logs to `body`.
    func withLogs(_ body: @escaping @Sendable (@escaping LogReader.Fetch) async throws -> Void) async throws
    /// Runs a Trivet command on this estate, and passes each output line to the callback.
    ///
    /// - Returns: the command's exit code.
    func perform(_ words: [String], for visitor: Visitor, _ hear: @escaping @Sendable (String) -> Void) async throws
        -> Int32
    /// Builds a Trivet command to run in a terminal. Returns nil if this backend does not support terminals.
    func command(_ words: [String]) -> Command?
}

/// Serves the console's pages, actions and event streams to authenticated users.
struct ConsoleServer: Sendable {
    /// The form fields that an action's button submits.
    struct ActionForm: Decodable {
        var on: String
        var answer: String?
        var sure: String?
    }

    struct State {
        var snapshot: Snapshot?
        /// A counter that increases whenever the snapshot or an action's output changes.
        var revision = 0
        /// All actions started so far. The index is the number in `/done/NUMBER`.
        var runs: [ActionRun] = []
        var terminals: [Terminals.Terminal] = []
        var graphs: [CachedGraphs] = []
        var details: [ConsoleDetails.Selection: CachedDetails] = [:]
        /// The number of open event streams, by session.
        var streams: [String: Int] = [:]
        /// When a user last had a page open.
        var lastViewed = ContinuousClock.now
    }

    let source: any ConsoleSource
    let login: any ConsoleLogin
    /// The terminal sessions, or nil if this console does not offer terminals.
    var terminals: Terminals?
    let state = Shared(State())
    /// The queue of actions to start, as indices into `State.runs`.
    private let actionQueue = AsyncStream.makeStream(of: Int.self)
    private let pageViews = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    /// Refreshes the snapshot and runs actions in the background, until the task is cancelled.
    func work() async {
        // Start fetching now, so that the first page does not wait for the connection to a host.
        pageViews.continuation.yield()
        await listTerminals()
        await withDiscardingTaskGroup { group in
            group.addTask { await follow() }
            group.addTask { await performAll() }
        }
    }

    /// Keeps the snapshot current while a page is open. If the host is lost, it reconnects to another one.
    private func follow() async {
        for await _ in pageViews.stream {
            try? await source.follow { snapshot in
                state.change { state in
                    state.snapshot = snapshot.completed(by: state.snapshot)
                    state.revision += 1
                    return .now - state.lastViewed < .seconds(60)
                }
            }
            guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
        }
    }

    /// Returns the latest snapshot. After an idle period it first waits up to three seconds for a fresh one.
    func current() async -> Snapshot? {
        let (revision, hasRested) = state.change { state in
            defer { state.lastViewed = .now }
            return (state.revision, state.snapshot == nil || .now - state.lastViewed > .seconds(60))
        }
        pageViews.continuation.yield()
        var rounds = hasRested ? 60 : 0
        while rounds > 0, state.value.revision == revision, (try? await Task.sleep(for: .milliseconds(50))) != nil {
            rounds -= 1
        }
        return state.value.snapshot
    }

    /// Runs queued actions outside their requests, so that closing a browser tab does not cancel them.
    private func performAll() async {
        await withDiscardingTaskGroup { group in
            for await number in actionQueue.stream { group.addTask { await perform(number) } }
        }
    }

    private func perform(_ number: Int) async {
        let run = state.value.runs[number]
        let words = run.action.words(run.subject, run.answer, isAgreed: !run.isPlan)
        let state = state
        func change(_ body: @Sendable (inout ActionRun) -> Void) {
            state.change { state in
                body(&state.runs[number])
                state.details = [:]
                state.revision += 1
            }
        }
        do {
            let status = try await source.perform(words, for: run.visitor) { line in
                state.change { state in
                    state.runs[number].lines = state.runs[number].lines.suffix(500) + [line]
                    state.revision += 1
                }
            }
            change { $0.status = status }
        } catch {
            change { run in
                run.lines.append("\(error)")
                run.status = 1
            }
        }
    }

    // MARK: Routes

    func addRoutes(to router: Router<ConsoleRequestContext>) {
        // The login goes first, because its middleware must apply to all routes.
        login.addRoutes(to: router)
        router.get("trivet.css") { _, _ in Self.answer(Assets.style, type: "text/css; charset=utf-8") }
        router.get("trivet.js") { _, _ in Self.answer(Assets.script, type: "text/javascript; charset=utf-8") }
        router.get("favicon.ico") { _, _ in Self.answer(Assets.icon, type: "image/svg+xml") }
        router.get(RouterPath(MetricsPage.path)) { request, _ in try await showMetrics(to: request) }
        router.get(RouterPath(LogSearchPage.path)) { request, _ in try await showLogSearch(to: request) }
        router.get(RouterPath(TrafficPage.path)) { request, _ in try await showTraffic(to: request) }
        for page in Frame.pages where !(page is MetricsPage || page is RoutesPage) && !(page is LogSearchPage) {
            router.get(RouterPath(type(of: page).path)) { request, _ in try await show(page, to: request) }
        }
        router.get("find") { request, _ in
            try await show(FindPage(query: request.uri.queryParameters["q"].map(String.init) ?? ""), to: request)
        }
        router.get("hosts/:name") { request, context in
            try await show(HostPage(name: try context.parameters.require("name")), to: request)
        }
        router.get("stacks/:name") { request, context in
            try await show(StackPage(name: try context.parameters.require("name")), to: request)
        }
        router.get("services/:name") { request, context in
            try await show(ServicePage(name: try context.parameters.require("name")), to: request)
        }
        router.get("jobs/:name") { request, context in
            try await show(JobPage(name: try context.parameters.require("name")), to: request)
        }
        router.get("log") { request, _ in try await downloadLog(request) }
        router.get("live") { request, _ in try await live(request) }
        addActionRoutes(to: router)
        if let terminals { addRoutes(of: terminals, to: router) }
    }

    private func addActionRoutes(to router: Router<ConsoleRequestContext>) {
        router.get("do/:action") { request, context in
            let action = ConsoleAction(rawValue: try context.parameters.require("action"))
            let subject = request.uri.queryParameters["on"].map(String.init) ?? ""
            guard let action else { return Self.refusal }
            return try await show(ActionPage(action: action, subject: subject), to: request)
        }
        router.post("do/:action") { request, context in
            guard login.isSameOrigin(request),
                let action = ConsoleAction(rawValue: try context.parameters.require("action"))
            else { return Self.refusal }
            guard let visitor = try await login.visitor(request) else { return await login.loginResponse(request) }
            let body = try await request.body.collect(upTo: 4096)
            guard let form = try? URLEncodedFormDecoder().decode(ActionForm.self, from: String(buffer: body)) else {
                return Self.refusal
            }
            return try await act(action, form, visitor, request)
        }
        router.get("done/:number") { request, context in
            let runs = state.value.runs
            let number = Int(try context.parameters.require("number")) ?? -1
            guard let visitor = try await login.visitor(request) else { return await login.loginResponse(request) }
            guard runs.indices.contains(number), runs[number].visitor.name == visitor.name else { return Self.refusal }
            return try await show(RunPage(run: runs[number]), to: request)
        }
    }

    /// - Parameter respond: builds the response from the rendered page.
    func show(
        _ page: some Page,
        to request: Request,
        respond: (HTML) -> Response = { ConsoleServer.page($0) }
    ) async throws -> Response {
        guard login.isOwn(request.head.authority) else { return Self.refusal }
        guard let visitor = try await login.visitor(request) else { return await login.loginResponse(request) }
        guard var snapshot = await current() else {
            let text: HTML = "<p>No host has responded yet. This page reloads automatically.</p>"
            var response = Self.page(Frame.plain("One moment", text), status: .serviceUnavailable)
            if let name = HTTPField.Name("Refresh") { response.headers[name] = "2" }
            return response
        }
        if let service = page as? ServicePage, !service.isThere(snapshot) {
            let text: HTML =
                "<p>There is no service or container <b>\(service.name)</b>. <a href=\"/services\">All services</a></p>"
            return Self.page(Frame.plain("Not found", text), status: .notFound)
        }
        let now = Date()
        snapshot.details = await details(page.needs, for: snapshot)
        snapshot.terminals = state.value.terminals
        snapshot.visitor = visitor
        return respond(Frame.render(page, snapshot, now: now))
    }

    private func act(_ action: ConsoleAction, _ form: ActionForm, _ visitor: Visitor, _ request: Request) async throws
        -> Response
    {
        let answer = form.answer ?? ""
        var snapshot = await current()
        snapshot?.visitor = visitor
        if action == .run || action == .rollback, let known = snapshot {
            let reports = await details(action.needs, for: known)
            snapshot?.details = reports
        }
        guard let snapshot, action.isPossible(form.on, answer, snapshot) else {
            return try await show(ActionPage(action: action, subject: form.on), to: request)
        }
        let isPlan = action.hasPlan && form.sure == nil
        let run = ActionRun(action: action, subject: form.on, answer: answer, isPlan: isPlan, visitor: visitor)
        let number = state.change { state in
            state.runs.append(run)
            // Keep the output of only the last 100 actions. Older actions remain in the event journal.
            if state.runs.count > 100 { state.runs[state.runs.count - 101].lines = [] }
            return state.runs.count - 1
        }
        actionQueue.continuation.yield(number)
        return Response(status: .seeOther, headers: [.location: "/done/\(number)"])
    }

    /// Serves a browser tab's server-sent events: change notifications and log lines.
    private func live(_ request: Request) async throws -> Response {
        guard login.isOwn(request.head.authority), let visitor = try await login.visitor(request) else {
            return Self.refusal
        }
        // Limit the streams per session, so that one cookie, possibly stolen, cannot exhaust the server.
        guard state.value.streams[visitor.session, default: 0] < 50 else {
            let words = "This session already has 50 live pages open. Close some of them.\n"
            return Self.answer(words, type: "text/plain", status: .tooManyRequests)
        }
        let hasLog = request.uri.queryParameters["log"] != nil
        let terminal = request.uri.queryParameters["terminal"].map(String.init)
        return Response(
            status: .ok,
            headers: [.contentType: "text/event-stream", .cacheControl: "no-store"],
            body: ResponseBody { writer in
                state.change { $0.streams[visitor.session, default: 0] += 1 }
                defer {
                    state.change { state in
                        let left = state.streams[visitor.session, default: 1] - 1
                        state.streams[visitor.session] = left > 0 ? left : nil
                    }
                }
                let (stream, events) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingNewest(20))
                // The stream runs until a write fails because the tab was closed.
                try await withThrowingTaskGroup(of: Void.self) { group in
                    group.addTask { await streamChanges(request, to: events) }
                    if let terminal, let terminals {
                        group.addTask { await Self.streamScreen(terminal, terminals, to: events) }
                    }
                    if hasLog { group.addTask { await streamLog(request, to: events) } }
                    for await event in stream { try await writer.write(ByteBuffer(string: event)) }
                    group.cancelAll()
                }
                try await writer.finish(nil)
            }
        )
    }

    /// Sends an event after each change, and a heartbeat every ten seconds. It ends the stream when the session ends.
    private func streamChanges(_ request: Request, to events: AsyncStream<String>.Continuation) async {
        var seen = 0
        var told = ContinuousClock.now - .seconds(60)
        while !Task.isCancelled {
            let revision = state.change { state in
                state.lastViewed = .now
                return state.revision
            }
            pageViews.continuation.yield()
            if revision != seen || .now - told > .seconds(10) {
                // A failed session check, as during an agent restart, does not log the user out.
                let isOver = (try? await login.visitor(request) == nil) ?? false
                if isOver { break }
                seen = revision
                told = .now
                events.yield("event: change\ndata: \(revision)\n\n")
            }
            guard (try? await Task.sleep(for: .milliseconds(100))) != nil else { break }
        }
        events.finish()
    }

    /// Polls a terminal's screen, and sends an event when it changes. It polls faster after recent activity.
    private static func streamScreen(
        _ id: String,
        _ terminals: Terminals,
        to events: AsyncStream<String>.Continuation
    ) async {
        var seen = Screen?.none
        var changed = ContinuousClock.now
        while !Task.isCancelled, let screen = await terminals.screen(id) {
            if screen != seen {
                seen = screen
                changed = .now
                events.yield("event: change\ndata: screen\n\n")
            }
            let pause = Duration.milliseconds(.now - changed < .seconds(5) ? 40 : 150)
            guard (try? await Task.sleep(for: pause)) != nil else { return }
        }
    }

    // MARK: Responses

    static var refusal: Response {
        answer(
            "Request refused. Open the console at its own address, and use its own pages.\n",
            type: "text/plain",
            status: .forbidden
        )
    }

    static func page(_ html: HTML, status: HTTPResponse.Status = .ok) -> Response {
        answer(html.text, type: "text/html; charset=utf-8", status: status)
    }

    static func answer(_ text: String, type: String, status: HTTPResponse.Status = .ok) -> Response {
        var response = Response(status: status, body: .init(byteBuffer: ByteBuffer(string: text)))
        response.headers = [
            .contentType: type, .cacheControl: "no-store", .contentSecurityPolicy: policy,
            .xContentTypeOptions: "nosniff",
        ]
        if let name = HTTPField.Name("Referrer-Policy") { response.headers[name] = "same-origin" }
        return response
    }

    private static let policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
}
