import EngineTypes
import Planning

/// Completes Swarm's view of a roll-out with the agents' reports about the health checks of its new tasks.
package struct RollOutChecks: Sendable {
    private let rollOut: RollOut

    private var starts = SlowStarts()
    private var attempts: [FailingCheck] = []
    /// The last stopped container of each service.
    private var stopped: [String: FailingCheck] = [:]
    /// The tasks that failed while another service was starting, possibly because its name did not resolve yet.
    private var excused: Set<String> = []
    /// The services that were starting at the same time as each stopped one.
    private var neighbours: [String: [String]] = [:]

    package init(_ rollOut: RollOut) { self.rollOut = rollOut }

    /// Whether a new container is still in its first attempt to start.
    package var isStarting: Bool { !attempts.isEmpty }

    /// Decides how the roll-out stands, given the reports from the hosts of its new tasks.
    ///
    /// - Parameter earlier: the IDs of the tasks that existed before the roll-out.
    package mutating func next(_ swarm: SwarmListing, earlier: Set<String>, checks: [FailingCheck]) -> RollOut.Judgement
    {
        take(checks, swarm, earlier: earlier)
        let judgement = rollOut.judge(swarm, earlier: earlier.union(excused))
        if case .failed = judgement { return judgement }
        for service in swarm.services where service.updateStatus?.state != .updating {
            let name = service.spec.name
            guard let check = stopped[name], check.hasPassed else { continue }
            let reason = "its health check passed at first, and then failed"
            return .failed(.init(service: rollOut.short(name), reason: reason, task: check.task))
        }
        let notes: [String] = attempts.filter(\.isOverdue).map { note($0) }
        let suffix: String = notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))"
        if case .waiting(let what) = judgement { return .waiting(what + suffix) }
        guard let failing = attempts.first(where: \.hasPassed) else { return judgement }
        return .waiting("\(rollOut.short(failing.service)) to pass its health check again\(suffix)")
    }

    /// The last result of the health check of a service whose container an agent has stopped.
    func lastResult(of service: String) -> String? {
        stopped.values.first { rollOut.short($0.service) == service }?.result
    }

    /// Explains why an agent has stopped a task of this service. Swarm itself reports only an exit code.
    package func explanation(of service: String) -> [String] {
        guard let check = stopped.values.first(where: { rollOut.short($0.service) == service }), let stop = check.stop
        else { return [] }
        let others: [String] = neighbours[check.service] ?? []
        guard !others.isEmpty else { return ["It was stopped, because \(stop)."] }
        return [
            "It was stopped, because \(stop).",
            "It could not reach \(others.joined(separator: " or ")), whose name resolves only once it is healthy. "
                + "If they wait for each other, let one of them pass its health check alone.",
        ]
    }

    private mutating func take(_ checks: [FailingCheck], _ swarm: SwarmListing, earlier: Set<String>) {
        let names = Set(swarm.services.map(\.spec.name))
        let new = Set(swarm.tasks.map(\.id)).subtracting(earlier)
        let own: [FailingCheck] = checks.filter { names.contains($0.service) && new.contains($0.task) }
        let before: [FailingCheck] = attempts
        attempts = starts.firstAttempts(among: own)
        let serving = Set(swarm.tasks.filter(\.isServing).map(\.service))
        for check in own where check.stop != nil {
            if stopped[check.service] == nil {
                let others = Set(before.map(\.service)).subtracting(serving).subtracting([check.service])
                let shortNames: [String] = others.sorted().map { rollOut.short($0) }
                neighbours[check.service] = shortNames
            }
            stopped[check.service] = check
        }
        let unresolved = Set(attempts.map(\.service)).subtracting(serving)
        for task in swarm.tasks where task.state == .failed && !unresolved.subtracting([task.service]).isEmpty {
            excused.insert(task.id)
        }
    }

    private func note(_ check: FailingCheck) -> String {
        let time: String = check.seconds < 60 ? "" : " after \(check.seconds / 60) min"
        let state: String = check.isWorking ? "but is making progress" : "and shows no progress"
        return "\(rollOut.short(check.replica)) fails its health check\(time), \(state)"
    }
}
