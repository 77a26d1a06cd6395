import Planning

/// Controls a migrating application on the old server, through the functions of `old.sh`.
struct OldApplication: Sendable {
    let context: MoveContext

    private var app: String { context.request.app }
    private var server: String { context.request.server }

    func state() async throws -> OldServerState {
        let text = try await call("state", "reading the state of").first ?? ""
        guard let state = OldServerState(rawValue: text) else {
            throw Failure(
                .failed,
                "\(server) reports an unknown state for \(app)",
                words: String(text.prefix(200)),
                next: "make sure that a login there prints nothing, and check /etc/trivet-moving/\(app).state"
            )
        }
        return state
    }

    /// Returns the Unix time at which the application moved to the estate, or nil if the old server does not know it.
    func departure() async throws -> Double? {
        let text = try await call("moved_at", "reading the time of the move of").first ?? ""
        return Double(text).flatMap { $0.isFinite ? $0 : nil }
    }

    /// Returns the names of the containers, tasks and systemd units that run.
    func running() async throws -> [String] { try await call("running", "listing the containers of") }

    /// Returns a sentence for each unit, container or service that does not run although it should.
    func faults() async throws -> [String] { try await call("faults", "checking") }

    /// Returns the last log lines of the units that do not run.
    func unitErrors() async throws -> [String] { try await call("unit_errors", "reading the logs of") }

    /// Prepares the web server for forwarding, and checks that the application can be stopped.
    func prepare() async throws { _ = try await call("prepare", "preparing the move of") }
    func stop() async throws { _ = try await call("stop", "stopping") }
    /// Starts the application for Trivet's own requests. Visitors get HTTP 503.
    func tryOut() async throws { _ = try await call("try_out", "starting") }
    func start() async throws { _ = try await call("start", "starting") }
    func forward() async throws { _ = try await call("switch", "forwarding the visitors of") }

    private func call(_ function: String, _ activity: String) async throws -> [String] {
        // Each function may have to wait for a database that takes ten minutes to shut down.
        let command = context.oldFunction([function], timeout: 1800)
        let next = "fix the error, then \(MoveContext.again)"
        return try await context.check(command, "\(activity) \(app) on \(server) failed", next: next).lines
    }
}
