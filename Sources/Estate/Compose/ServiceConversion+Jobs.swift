/// Converts jobs, which are services that run to completion. See docs/internals/swarm.md, "Jobs".
extension ServiceConversion {
    package var isJob: Bool { deploy["mode"]?.text?.hasSuffix("-job") ?? false }

    /// An entry of `depends_on`.
    package struct Dependency: Sendable {
        package var service: String
        package var mustComplete: Bool
        package var mustBeHealthy: Bool
    }

    package var needs: [Dependency] {
        (cursor.node["depends_on"].map(ComposeMerge.keyed)?.entries ?? []).map { entry -> Dependency in
            let condition: String? = entry.value["condition"]?.text
            return Dependency(
                service: entry.key,
                mustComplete: condition == "service_completed_successfully",
                mustBeHealthy: condition == "service_healthy"
            )
        }
    }

    /// Sets a job's restart policy. A failed job is retried only with `on-failure`, and then three times by default.
    func applyJobDefaults() {
        deploy["update_config"] = nil
        deploy["rollback_config"] = nil
        guard deploy["restart_policy"]?["condition"]?.text == "on-failure" else {
            return deploy["restart_policy"] = .texts(["condition": "none"])
        }
        deploy["restart_policy"]?.setDefault("max_attempts", .number("3"))
    }

    /// Defaults the restart condition to `on-failure` for a service that does not look like a server: one replica, no
    /// ports and no health check. As in Compose, it then stays stopped after a successful exit. A service that was
    /// written for Swarm keeps Swarm's default, `any`.
    ///
    /// - Returns: whether the restart condition is `on-failure`.
    func allowSuccessfulExit() -> Bool {
        guard !isJob else { return false }
        let hasCheck = output["healthcheck"].map { $0["disable"] != .flag(true) } ?? false
        if replicas == 1, ports.isEmpty, !hasCheck, cursor.node["deploy"]?["restart_policy"] == nil {
            if !isWrittenForSwarm {
                deploy["restart_policy"]?.setDefault("condition", .text("on-failure"))
            } else if deploy["restart_policy"]?["condition"] == nil {
                cursor.note("restarts after every exit, as in Swarm; set `restart: on-failure` if it should run once")
            }
        }
        return deploy["restart_policy"]?["condition"]?.text == "on-failure"
    }

    /// Whether the service has `deploy` settings other than `resources`, which files for plain Compose also use.
    private var isWrittenForSwarm: Bool {
        (cursor.node["deploy"]?.entries ?? []).contains { $0.key != "resources" }
    }
}

extension StackConversion {
    func findJobs(among services: [ServiceConversion]) {
        let awaited = Set(services.flatMap(\.needs).filter(\.mustComplete).map(\.service))
        for service in services where awaited.contains(service.name) && service.replicas != 0 {
            service.deploy["mode"] = .text(service.replicas == nil ? "global-job" : "replicated-job")
        }
        let needs = services.reduce(into: [:]) { $0[$1.name] = $1.needs.map(\.service) }
        let jobs = Set(services.filter(\.isJob).map(\.name))
        guard faults.check(jobs.count, against: .jobs, at: nil) else { return }
        let waiting = Stack.waiting(for: jobs, in: needs)
        for service in services {
            let cursor = service.cursor.entries.first { $0.key == "depends_on" }?.name
            if service.isJob, Stack.needs(of: service.name, in: needs).contains(service.name) {
                cursor?.fault(
                    "the job `\(service.name)` depends on itself",
                    "remove one `depends_on` to break the cycle"
                )
            } else if !service.isJob, !waiting.contains(service.name) {
                cursor?.note(
                    "only a deployment waits for dependencies to start; after a host failure, Swarm starts services in any order"
                )
            }
        }
    }
}

extension Stack {
    /// Returns the direct and transitive dependencies of a service.
    package static func needs(of name: String, in needs: [String: [String]]) -> Set<String> {
        reachable(from: needs[name] ?? [], by: needs)
    }

    /// Returns the services that depend on any of the given jobs, directly or transitively.
    fileprivate static func waiting(for jobs: Set<String>, in needs: [String: [String]]) -> Set<String> {
        var dependents: [String: [String]] = [:]
        for (name, needed) in needs {
            for other in needed { dependents[other, default: []].append(name) }
        }
        return reachable(from: jobs.flatMap { dependents[$0] ?? [] }, by: dependents)
    }

    private static func reachable(from start: [String], by edges: [String: [String]]) -> Set<String> {
        var all: Set<String> = []
        var open = start
        while let next = open.popLast() { if all.insert(next).inserted { open += edges[next] ?? [] } }
        return all
    }

    /// The services, grouped into batches in deployment order. Each job is its own batch, and runs after all services
    /// that do not depend on a pending job.
    package var rounds: [[Service]] {
        let direct = services.reduce(into: [:]) { $0[$1.name] = $1.needs }
        var rest = services
        var rounds: [[Service]] = []
        while !rest.isEmpty {
            let jobs = Set(rest.filter(\.isJob).map(\.name))
            let waiting = Self.waiting(for: jobs, in: direct)
            let ready = rest.filter { !waiting.contains($0.name) }
            let round = ready.allSatisfy(\.isJob) ? [ready.first ?? rest[0]] : ready.filter { !$0.isJob }
            rounds.append(round)
            rest.removeAll(where: round.contains)
        }
        return rounds
    }
}
