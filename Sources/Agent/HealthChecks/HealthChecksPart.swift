import Engines
import Hummingbird
import Logging
import Planning
import ServiceLifecycle
import Systems

/// Stops this host's unhealthy containers in Swarm's place, unless they are still starting and make progress.
struct HealthChecksPart: AgentPart, CancellableService {
    let system = SystemName("health-checks")
    let context: AgentContext
    let unprotected = ObservableValue<[String]>([])

    var services: [any Service] { [self] }

    private var overdue: [FailingCheck] { context.failingChecks.value.filter { $0.isOverdue && $0.stop == nil } }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(FailingCheck.route) { _ in context.failingChecks.value }
    }

    func health() async -> SystemHealth? {
        let checks = overdue
        let host = context.settings.host
        let notes: [String] = Self.notes(onUnprotected: unprotected.value, host: host)
        guard let first = checks.first else { return notes.isEmpty ? nil : SystemHealth(notes: notes) }
        return SystemHealth(
            problems: checks.map { "\($0.replica) on \(host) fails its health check, and may still be starting" },
            notes: checks.map { "the last health check of \($0.replica) ended with \($0.result ?? "no result")" }
                + notes,
            next: "trivet logs \(first.service)"
        )
    }

    static func notes(onUnprotected services: [String], host: String) -> [String] {
        guard !services.isEmpty else { return [] }
        return [
            "Swarm can still stop a slow start of \(services.joined(separator: ", ")) on \(host), because an earlier "
                + "version deployed the health check: run `trivet service restart` once for each"
        ]
    }

    func metrics(_ page: inout MetricsPage) async {
        page.family("trivet_service_unhealthy_tasks", "gauge", "Starting tasks on this host whose health check fails.")
        let services: [String] = overdue.map(\.service)
        for name in Set(services).sorted() { page.sample([("service", name)], services.count { $0 == name }) }
    }

    func work() async {
        await withDiscardingTaskGroup { group in
            var watcher = HealthWatcher(docker: context.docker)
            while (try? await SharedTimer.wait(.seconds(3))) != nil {
                // The host's status already reports a Docker that does not respond.
                guard let containers = try? await context.table.containers() else { continue }
                let condemned = await watcher.pass(containers)
                context.failingChecks.put(watcher.reports)
                unprotected.put(watcher.unprotected)
                for container in condemned { group.addTask { await stop(container.id, container.check) } }
            }
        }
    }

    private func stop(_ id: String, _ check: FailingCheck) async {
        await context.journal.note(
            what: "container stopped",
            subject: check.service,
            detail: "\(check.stop ?? "") (\(check.result ?? "no result"))"
        )
        guard check.hasPassed else {
            // Swarm takes a starting task that exits with code 0 for started, and would stop the previous version.
            await context.logger.attempt("stopping \(check.replica)") { try await context.docker.kill(container: id) }
            return
        }
        // Only a manager can look up the service's `stop_grace_period`.
        let task: JSONValue? = try? await context.docker.get("/tasks/\(check.task)")
        var seconds: Int64 = 60
        if let task {
            seconds = (task["Spec"]["ContainerSpec"]["StopGracePeriod"].integer ?? 10_000_000_000) / 1_000_000_000
        }
        await context.logger.run(Command("docker", ["stop", "-t", "\(seconds)", id], timeout: Double(seconds) + 30))
    }
}

extension AgentContext {
    /// Collects the failing health checks of this host and of the peers that respond.
    func failingChecksOfEstate() async -> [FailingCheck] {
        let replies = await peers.without(Set(suspects.current)).ask(FailingCheck.route)
        var checks: [FailingCheck] = failingChecks.value
        for reply in replies { checks += reply.value ?? [] }
        return checks
    }
}
