import EngineTypes
import Planning
package import Systems

/// Summarises whether the estate is healthy, and whether it can survive the loss of a host.
package struct Verdict: Sendable, Equatable, Codable {
    package var well: Bool
    package var mayLoseAHost: Bool
    /// The current problems, one sentence each.
    package var problems: [String]
    /// The first line of `trivet status`. It starts with `all is well` if there are no problems.
    package var line: String

    /// - Parameter servicesProblem: the reason why no Swarm manager could list the services.
    package static func judge(
        hosts: [HostStatus],
        services: [ServiceStatus],
        routes: [RouteStatus],
        storage: StorageStatus? = nil,
        database: DatabaseStatus? = nil,
        servicesProblem: String? = nil
    ) -> Verdict {
        let quorum = Quorum(hosts: hosts)
        // Unresponsive hosts come first, because they cause many of the other problems.
        let silent = hosts.filter { !$0.answered }.map { "\($0.name) does not respond" }
        var problems = silent + hosts.filter(\.answered).flatMap(Self.problems(of:)) + quorum.problems
        if let servicesProblem, !quorum.isElecting {
            problems.append("no Swarm manager can list the services: \(servicesProblem)")
        }
        problems += services.compactMap(Self.problem(of:))
        let idle = Set(services.filter { $0.desired == 0 }.map(\.name))
        problems += routes.filter { !idle.contains($0.service) }.compactMap(Self.problem(of:))
        problems += storage?.problems ?? []
        problems += database?.problems ?? []
        let servicesMove = quorum.mayLoseAHost && hosts.allSatisfy(\.answered)
        let files =
            storage?.refusal ?? hosts.first { !$0.hasFiles }.map { "shared storage is unavailable on \($0.name)" }
        let others = hosts.lazy.compactMap { host in host.ailments.lazy.compactMap(\.refusal).first }.first
        let data = files ?? (hosts.count > 1 ? database?.refusal : nil) ?? others
        let mayLose = servicesMove && data == nil
        let refusal =
            servicesMove
            ? "\(storage?.refusalHead ?? "not fault-tolerant"): \(data ?? "")" : quorum.refusal(hosts: hosts)
        let first = problems.isEmpty ? "all is well" : "not healthy: \(summary(problems))"
        return Verdict(
            well: problems.isEmpty,
            mayLoseAHost: mayLose,
            problems: problems,
            line: "\(first); \(mayLose ? "the estate can survive the loss of any one host" : refusal)"
        )
    }

    /// Each stands in full below it.
    private static func summary(_ problems: [String]) -> String {
        let shown = problems.prefix(3).map(beginning).joined(separator: ", ")
        return problems.count > 3 ? "\(shown) and \(problems.count - 3) more" : shown
    }

    private static func beginning(_ problem: String) -> String {
        guard problem.count > 120 else { return problem }
        let words = problem.prefix(100).split(separator: " ", omittingEmptySubsequences: false).dropLast()
        return words.joined(separator: " ") + " …"
    }

    private static func problems(of host: HostStatus) -> [String] {
        var problems: [String] = []
        if host.docker == nil { problems.append("Docker on \(host.name) does not respond") }
        if host.docker != nil, host.swarm?.role == .outside { problems.append("\(host.name) is not part of the Swarm") }
        if let problem = host.problem { problems.append("\(host.name): \(problem)") }
        if let problem = host.files?.problem(of: host.name, now: host.clock) { problems.append(problem) }
        problems += host.clock.flatMap { host.updates?.problem(of: host.name, now: $0) }.map { [$0] } ?? []
        return problems + host.ailments.flatMap(\.problems)
    }

    private static func problem(of route: RouteStatus) -> String? {
        if route.upstreams == 0 { return "\(route.host) has no healthy task behind it" }
        return route.problem.map { "\(route.host): \($0)" }
    }

    private static func problem(of service: ServiceStatus) -> String? {
        if let hold = service.hold { return "\(service.name) is stopped until \(hold.reason) has finished" }
        if service.running < service.desired, !service.isUpdating {
            return "\(service.name) runs \(service.running) of \(service.desired) replicas"
        }
        switch service.update {
        case .paused: return "the update of \(service.name) is stuck"
        // A completed rollback is not a problem, since the previous version serves again. The service table shows it.
        case .rollbackStarted: return "the last update of \(service.name) is being rolled back"
        case .rollbackPaused: return "the rollback of \(service.name) is stuck"
        default: return nil
        }
    }
}

extension HostStatus {
    /// The health reports of the host's systems, sorted by system name.
    var ailments: [SystemHealth] { health.sorted { $0.key.rawValue < $1.key.rawValue }.map(\.value) }

    /// Whether a service that moves to this host could access its volumes.
    var hasFiles: Bool { files.map { $0.state == .working } ?? true }
}
