import Engines
import Estate
import FoundationEssentials
import Systems
import Timeouts

/// Creates and removes the idle containers in which `trivet run` starts its program.
struct OneOffRunner: Sendable {
    /// The number of seconds without a renewal after which a container is removed.
    static let lease = 120.0
    private static let renewalInterval = 15.0

    /// The container's first process. It waits for input that never arrives, and passes a stop request on to the
    /// container's other processes. It uses only the shell's own commands, because the image may have no programs.
    private static let idleScript = """
        trap 'kill -TERM -1; while kill -0 -1; do read -r -t 0.2 line; done; exit 0' TERM; exec 2>&-; read -r line
        """

    let docker: Docker.Client

    func start(_ run: OneOffRun) async throws {
        let spec = Self.spec(of: run, like: try await docker.spec(service: run.service))
        // A conflict means that the request was repeated after a lost response.
        do {
            try await docker.create(service: spec, login: run.login)
        } catch let failure as Docker.Failure where failure.code == .conflict {}
    }

    static func spec(of run: OneOffRun, like model: JSONValue) -> JSONValue {
        var spec = JobRunner.singleTask(like: model, command: [OneOffRun.shell, "-c", idleScript], on: run.node)
        var container = spec["TaskTemplate"]["ContainerSpec"]
        let shell: JSONValue = [
            "Type": "bind", "Source": .string(OneOffRun.shellOnHost), "Target": .string(OneOffRun.shell),
            "ReadOnly": true,
        ]
        let mounts: [JSONValue] = container["Mounts"].items + [shell]
        container["Mounts"] = .array(mounts)
        container["OpenStdin"] = true
        container["Init"] = false
        container["StopSignal"] = "SIGTERM"
        // Docker's DNS can resolve a host name, which would send the service's clients to this container.
        container["Hostname"] = .null
        if let user = run.user { container["User"] = .string(user) }
        spec["TaskTemplate"]["ContainerSpec"] = container
        // The service's host may have no room for a second reservation.
        spec["TaskTemplate"]["Resources"]["Reservations"] = .null
        spec["Name"] = .string(OneOffRun.prefix + run.id)
        spec["Labels"][Labels.run] = .string(run.id)
        spec["Labels"][Labels.oneOff] = .string(model["Labels"][Labels.stack].text ?? "")
        return spec
    }

    /// Extends a container's lease, and returns its state.
    func renew(_ id: String, now: Date) async throws -> OneOffRun.State {
        guard let service = try await find(id) else { return .ended(reason: "it was removed") }
        let task = try await docker.tasks(filters: ["service": [service.id]]).newest.first
        let host = try await docker.nodes().first { $0.id == task?.node }?.name
        let state = Self.state(of: task, on: host)
        // Swarm would replace an ended task if its service were updated.
        if case .ended = state { return state }
        if Self.secondsSinceRenewal(of: service, now: now) > Self.renewalInterval {
            try await docker.setLabel(Labels.renewed, to: "\(Int(now.timeIntervalSince1970))", service: service.id)
        }
        return state
    }

    static func state(of task: Docker.Task?, on host: String?) -> OneOffRun.State {
        if let reason = task?.terminalFailure { return .ended(reason: task?.status?.error ?? reason) }
        guard let task, let host else { return .unscheduled(reason: task?.status?.error ?? "Swarm gives no reason") }
        if task.isComplete { return .ended(reason: "it was stopped") }
        guard task.isServing, let container = task.status?.container?.id else { return .starting(host: host) }
        return .running(host: host, container: container)
    }

    /// Removes a container, and waits up to 6 s until it has stopped, so that its volumes are free for the next user.
    ///
    /// - Parameter ending: nil if nobody has asked the container to stop.
    func remove(_ id: String, ending: OneOffRun.Ending?) async throws {
        guard let service = try await find(id) else { return }
        guard ending != .unawaited else { return try await docker.remove(service: service.id) }
        let start = TaskClock.now
        let ids: [String] = try await docker.tasks(filters: ["service": [service.id]]).map(\.id)
        // After the removal of a service, Swarm spends two seconds on its networks before it looks at the container.
        if ending == .awaited { try? await awaitEnd(of: ids, until: start + Duration.seconds(2)) }
        try await docker.remove(service: service.id)
        try await awaitEnd(of: ids, until: start + Duration.seconds(6))
    }

    private func awaitEnd(of ids: [String], until deadline: TaskClock.Instant) async throws {
        while !ids.isEmpty, TaskClock.now < deadline {
            let tasks = try await docker.tasks(filters: ["id": ids])
            guard tasks.contains(where: { $0.status?.state == .running }) else { return }
            try await TaskClock.sleep(for: .milliseconds(50))
        }
    }

    /// Removes the containers whose `trivet run` was killed or has lost its connection.
    func removeAbandoned(now: Date) async throws {
        for service in try await services() where Self.secondsSinceRenewal(of: service, now: now) > Self.lease {
            try await docker.remove(service: service.id)
        }
    }

    static func secondsSinceRenewal(of service: Docker.Service, now: Date) -> Double {
        now.timeIntervalSince(service.updated.flatMap(DockerTime.parse) ?? now)
    }

    private func find(_ id: String) async throws -> Docker.Service? {
        try await services().first { $0.spec.name == OneOffRun.prefix + id }
    }

    private func services() async throws -> [Docker.Service] {
        try await docker.services(filters: ["label": [Labels.oneOff]]).filter { $0.spec.labels?[Labels.copyOf] == nil }
    }
}
