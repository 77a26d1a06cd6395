import EngineTypes
import Estate
import Planning
import Systems

/// Pauses and resumes the services of a migrating application in the estate.
struct MovedStack: Sendable {
    let context: MoveContext

    private var app: String { context.request.app }
    private var filters: Docker.Filters { ["label": ["\(Labels.stack)=\(app)"]] }

    /// Whether any service is not paused.
    func isRunning() async throws -> Bool {
        try await services().contains { ServiceChange.Service($0).paused == nil }
    }

    /// Changes all services without waiting for their tasks. One failure does not keep the others from changing.
    func change(_ change: ServiceChange) async throws {
        var errors: [String] = []
        for service in try await services() {
            guard let command = try change.command(for: ServiceChange.Service(service)) else { continue }
            let result = try await context.hosts.changeSwarm(command, on: context.request.host)
            if !result.succeeded { errors.append("\(service.spec.name): \(Failure.tail(result.errors))") }
        }
        guard !errors.isEmpty else { return }
        throw Failure(
            .refused,
            "Swarm did not change the services of \(app)",
            words: errors.joined(separator: "\n"),
            next: "trivet status"
        )
    }

    /// Waits until all containers have exited. A database gets ten minutes to shut down.
    func awaitStopped() async throws {
        let active: [Docker.TaskState?] = [.preparing, .starting, .running]
        try await context.time.poll(within: .seconds(660), every: .milliseconds(100)) { () -> PollResult<Void> in
            let tasks = try await context.docker.tasks(filters: filters)
            return tasks.contains(where: { active.contains($0.status?.state) }) ? .waiting(nil) : .done(())
        } late: { _ in
            throw Failure(.timeout, "\(app) did not stop in the estate", next: "trivet ps \(app)")
        }
    }

    /// Waits until every service has all its tasks.
    func awaitRunning() async throws {
        let wanted = try await services()
        let timeout = Duration.seconds(context.request.timeout)
        try await context.time.poll(within: timeout, every: .milliseconds(100)) { () -> PollResult<Void> in
            let tasks = try await context.docker.tasks(filters: filters)
            guard let late = wanted.first(where: { !Self.hasStarted($0, among: tasks) }) else { return .done(()) }
            let errors: [String] = tasks.filter { $0.service == late.id }.compactMap { $0.status?.error }
            return .waiting("\(late.spec.name): \(errors.first ?? "its tasks are not running")")
        } late: { reason in
            throw Failure(
                .timeout,
                "\(app) did not start in the estate",
                words: reason,
                next: "fix its stack, run `trivet deploy \(app)`, then \(MoveContext.again)"
            )
        }
    }

    private static func hasStarted(_ service: Docker.Service, among tasks: [Docker.Task]) -> Bool {
        let started = tasks.filter { $0.service == service.id && ($0.isServing || service.mayEnd && $0.isComplete) }
        return started.count >= (ServiceChange.Service(service).replicas ?? 0)
    }

    /// Returns the services that can be paused, which excludes the runs of jobs.
    private func services() async throws -> [Docker.Service] {
        let all = try await context.docker.services(filters: filters)
        let services = all.filter { $0.spec.labels?[Labels.run] == nil && $0.spec.mode?.replicated != nil }
        guard !services.isEmpty else {
            throw Failure(.refused, "the stack \(app) is not on the hosts yet", next: "trivet apply")
        }
        return services
    }
}
