package import Estate
package import Planning
import Systems

/// Waits until the stacks that a plan changes have rolled out and their routes respond.
package struct DeploymentFollower: Sendable {
    private let hosts: any HostAccess
    private let time: Stopwatch
    private let changes: [String: RollOut]
    /// The rollout followers, by stack name, or nil if no Swarm existed before the plan.
    private let rollOuts: [String: RollOutFollower]?

    /// Records the stacks' current tasks. Call this before the plan is executed.
    package static func begin(
        _ plan: Plan,
        of hosts: any HostAccess,
        time: Stopwatch = Stopwatch()
    ) async -> DeploymentFollower {
        var changed: [String: RollOut] = [:]
        for step in plan.steps where step.resource.kind == Stack.kind {
            changed[step.resource.name] = RollOut(stack: step.resource.name, services: step.change.loginUpdates)
        }
        var all: [String: RollOutFollower]? = changed.isEmpty ? [:] : nil
        if !changed.isEmpty, let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) {
            all = await RollOutFollower.begin(all: changed, on: manager, of: hosts, time: time)
        }
        return DeploymentFollower(hosts: hosts, time: time, changes: changed, rollOuts: all)
    }

    /// Waits for the rollout of each changed stack.
    ///
    /// - Parameters:
    ///   - stacks: the stacks that the estate defines.
    ///   - timeout: the timeout for each stack.
    /// - Returns: an error for each failed rollout.
    package func follow(
        _ stacks: [StackSpec],
        timeout: Duration,
        stopping: @escaping @Sendable () -> Bool,
        report: @escaping Reporter
    ) async -> [Failure] {
        let changed = stacks.filter { changes[$0.name] != nil }
        var failures: [Failure] = []
        guard var pending = await followers() else {
            return [Failure(.unreachable, "no Swarm manager reports whether the stacks run", next: "trivet status")]
        }
        var wereComplete: Set<String> = []
        if pending.count > 1 { wereComplete = await RollOutFollower.complete(among: pending) }
        for name in changed.map(\.name) {
            guard let follower = pending.removeValue(forKey: name) else { continue }
            let failure = await follower.follow(timeout: timeout, stopping: stopping) { line in
                await report("\(name): \(line)")
            }
            if let failure { failures.append(failure) }
            // Report an interruption once, not for every stack.
            if stopping() { break }
            // A stack that was complete before and after this wait has passed its two polls. A wait that failed may
            // have been too short for that.
            guard failure == nil else { continue }
            let complete = await RollOutFollower.complete(among: pending)
            for settled in complete.intersection(wereComplete) { pending[settled] = nil }
            wereComplete = complete
        }
        return failures
    }

    private func followers() async -> [String: RollOutFollower]? {
        if let rollOuts { return rollOuts }
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else { return nil }
        return RollOutFollower.all(changes, on: manager, of: hosts, earlier: [], time: time)
    }

    /// Waits until the routes of the changed stacks respond, and have their certificates.
    ///
    /// - Parameter hasNewRecords: whether the plan has changed DNS records, which concerns all stacks.
    /// - Returns: a sentence for each route that visitors cannot use yet.
    func shortcomings(
        in estate: Estate,
        hasNewRecords: Bool,
        stopping: @escaping @Sendable () -> Bool,
        report: @escaping Reporter
    ) async -> [String] {
        // Skip paused stacks, including those that are still being migrated.
        let running = estate.stacks.filter { $0.from == nil && !$0.isPaused }
        let changed = running.filter { changes[$0.name] != nil }
        guard let host = hosts.reachable.first, hasNewRecords || !changed.isEmpty else { return [] }
        let problems = await RouteFollower(asking: host, of: hosts, time: time).problems(
            at: Set(changed.flatMap(\.routes).map(\.key.description)),
            relayedPorts: Set(changed.flatMap(\.relayedPorts).map(\.number)),
            stopping: stopping,
            report: report
        )
        let names = (hasNewRecords ? running : changed).flatMap(\.routes).map(\.hostName).filter {
            RouteReport.way(of: $0, in: estate.edge) == .certificate
        }
        let certificates = CertificateFollower(hosts: hosts, time: time)
        return await problems
            + certificates.problems(of: Set(names), hasNewRecords: hasNewRecords, stopping: stopping, report: report)
    }
}
