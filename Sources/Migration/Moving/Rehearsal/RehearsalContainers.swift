import DataStores
import Engines
import Escaping
import Estate
import Planning
import Systems

/// Runs the containers of a throwaway copy, and sends requests to them.
struct RehearsalContainers: Sendable {
    private static let errorLines = 12

    let context: MoveContext
    let docker: Docker.Client

    /// Starts a copy of each service, and returns a difference for each one that does not run.
    func start(_ stage: CopyRun.Stage) async throws -> [PageDifference] {
        let models: [Docker.Service] = stage.models
        for model in models { try await stage.start(model) }
        var failures: [PageDifference] = []
        for model in models {
            let name = model.spec.name
            let seconds = failures.isEmpty ? context.request.timeout : 1
            let copy = context.rehearsedCopy.name(ofService: name)
            if let problem = try await wait(for: copy, of: name, mayEnd: model.mayEnd, seconds: seconds) {
                failures.append(PageDifference(.start, subject: name, old: "runs", new: problem))
            }
        }
        return failures
    }

    /// Returns a difference for each of the services whose container started and then failed.
    ///
    /// - Parameter ignored: the IDs of the tasks whose failure does not count.
    func crashes(of services: [String]? = nil, ignoring ignored: Set<String> = []) async throws -> [PageDifference] {
        let routed = Set(context.request.rehearsal.routes.map { "\(context.request.app)_\($0.service)" })
        var crashes: [PageDifference] = []
        for name in services ?? routed.sorted() {
            let all = try await docker.tasks(filters: ["service": [context.rehearsedCopy.name(ofService: name)]])
            let failed = all.first { $0.status?.state == .failed && !ignored.contains($0.id) }
            guard let reason = failed?.terminalFailure else { continue }
            crashes.append(PageDifference(.start, subject: name, old: "runs", new: "crashes: \(reason)"))
        }
        return crashes
    }

    /// Returns the crashes of the services that keep failing. All services start at once, so one may fail until another
    /// is ready.
    func lastingCrashes(of services: [String]) async throws -> [PageDifference] {
        var early: Set<String> = []
        for name in services {
            let all = try await docker.tasks(filters: ["service": [context.rehearsedCopy.name(ofService: name)]])
            for task in all where task.status?.state == .failed { early.insert(task.id) }
        }
        guard !early.isEmpty else { return [] }
        context.say("  a service has crashed in the copy: checking whether it does so again")
        try await context.time.sleep(.seconds(20))
        return try await crashes(of: services, ignoring: early)
    }

    /// Returns the end of each service's error output, by service name. Services without any are left out.
    func errorOutput(of services: [String]) async throws -> [String: [String]] {
        var output: [String: [String]] = [:]
        for name in services {
            let service: String = context.rehearsedCopy.name(ofService: name)
            guard let container = try await docker.tellingContainer(of: service) else { continue }
            let errors = try await context.run(Command("docker", ["logs", "--tail=1000", container])).errors
            let lines = errors.splitBytes(at: "\n").suffix(Self.errorLines).map { String($0.prefix(400)) }
            if !lines.isEmpty { output[name] = lines }
        }
        return output
    }

    func response(to request: PageRequest, through gateway: CopyGatewayContainer) async throws -> PageResponse {
        guard let route = context.request.rehearsal.route(for: request) else { return PageResponse() }
        // A service that restarts gets another address, so each request looks it up.
        let name = context.rehearsedCopy.name(ofService: "\(context.request.app)_\(route.service)")
        let all: [JSONValue] = try await docker.get("/tasks", query: docker.filters(["service": [name]]))
        let running = all.first { $0["Status"]["State"].text == "running" }
        guard let address = running?["NetworksAttachments"].items.first?["Addresses"].items.first?.text else {
            return PageResponse()
        }
        let command = gateway.inside(request.command(container: address.bytes(before: "/"), route: route))
        let result = try await context.check(command, "requesting \(request.url) from the rehearsal's copy failed")
        return PageResponse(output: result.output, to: request)
    }

    private func tasks(of service: String) async throws -> [Docker.Task] {
        try await docker.tasks(filters: ["service": [service]]).newest
    }

    /// Waits until a service runs. Returns the reason if it does not.
    ///
    /// - Parameter title: the name under which the operator knows the service.
    private func wait(for service: String, of title: String, mayEnd: Bool, seconds: Int) async throws -> String? {
        var notice = WaitNotice(context)
        return try await context.time.poll(within: .seconds(seconds), every: .milliseconds(250)) {
            () -> PollResult<String?> in
            let all = try await tasks(of: service)
            if all.contains(where: { $0.isServing || mayEnd && $0.isComplete }) { return .done(nil) }
            let reason = all.compactMap { $0.status?.error }.first ?? "is still starting; raise --timeout"
            notice.tell("\(title) has not started in the copy")
            let isPulling = all.count == 1 && all[0].status?.state == .preparing
            return .waiting(reason, isMoving: isPulling)
        } late: { (reason: String) -> String? in
            reason
        }
    }
}
