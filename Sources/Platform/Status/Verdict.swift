import EngineTypes
import Planning
package import Systems

/// The first thing an operator wants to know: is all well, and can a host fail right now?
package struct Verdict: Sendable, Equatable, Codable {
    package var well: Bool
    package var mayLoseAHost: Bool
    /// One sentence each.
    package var problems: [String]
    /// `all is well; any one host can fail`
    package var line: String

    /// - Parameter servicesProblem: why no manager could tell of the services.
    package static func judge(
        hosts: [HostStatus],
        services: [ServiceStatus],
        routes: [RouteStatus],
        storage: StorageStatus? = nil,
        database: DatabaseStatus? = nil,
        servicesProblem: String? = nil
    ) -> Verdict {
        let quorum = Quorum(hosts: hosts)
        // Much of what others lack follows from a host that is gone.
        let silent = hosts.filter { !$0.answered }.map { "\($0.name) does not answer" }
        var problems = silent + hosts.filter(\.answered).flatMap(Self.problems(of:)) + quorum.problems
        if let servicesProblem, !quorum.isElecting {
            problems.append("no manager tells of the services: \(servicesProblem)")
        }
        problems += services.compactMap(Self.problem(of:))
        let idle = Set(services.filter { $0.desired == 0 }.map(\.name))
        problems += routes.filter { !idle.contains($0.service) }.compactMap(Self.problem(of:))
        problems += storage?.problems ?? []
        problems += database?.problems ?? []
        let servicesMove = quorum.mayLoseAHost && hosts.allSatisfy(\.answered)
        let files = storage?.refusal ?? hosts.first { !$0.hasFiles }.map { "the files on \($0.name) cannot be used" }
        let others = hosts.lazy.compactMap { host in host.ailments.lazy.compactMap(\.refusal).first }.first
        let data = files ?? (hosts.count > 1 ? database?.refusal : nil) ?? others
        let mayLose = servicesMove && data == nil
        let refusal =
            servicesMove
            ? "\(storage?.refusalHead ?? "no host can fail right now"): \(data ?? "")" : quorum.refusal(hosts: hosts)
        let first = problems.isEmpty ? "all is well" : "not well: \(summary(problems))"
        return Verdict(
            well: problems.isEmpty,
            mayLoseAHost: mayLose,
            problems: problems,
            line: "\(first); \(mayLose ? "any one host can fail" : refusal)"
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
        if host.docker == nil { problems.append("Docker on \(host.name) does not answer") }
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
            return "\(service.name) runs \(service.running) of \(service.desired)"
        }
        switch service.update {
        case .paused: return "the update of \(service.name) is stuck"
        // Once it is back, the version before serves in full: the listing tells of it, and nothing is amiss.
        case .rollbackStarted: return "the last update of \(service.name) is being rolled back"
        case .rollbackPaused: return "the rollback of \(service.name) is stuck"
        default: return nil
        }
    }
}

extension HostStatus {
    /// In the order of the systems' names.
    var ailments: [SystemHealth] { health.sorted { $0.key.rawValue < $1.key.rawValue }.map(\.value) }

    /// What moves here would find its files.
    var hasFiles: Bool { files.map { $0.state == .working } ?? true }
}
