package import Estate
package import Planning
import Systems

/// Waits until the stacks that a plan changes have rolled out and their routes respond.
package struct DeploymentFollower: Sendable {
    private let hosts: any HostAccess
    private let time: Stopwatch
    /// The rollout followers, by stack name.
    private let rollOuts: [String: RollOutFollower]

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
        var all: [String: RollOutFollower] = [:]
        if !changed.isEmpty, let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) {
            all = await RollOutFollower.begin(all: changed, on: manager, of: hosts, time: time)
        }
        return DeploymentFollower(hosts: hosts, time: time, rollOuts: all)
    }

    /// Waits for the rollout of each changed stack, and then for its routes to respond.
    ///
    /// - Parameters:
    ///   - stacks: the stacks that the estate defines.
    ///   - timeout: the timeout for each stack.
    /// - Returns: an error for each failed rollout.
    package func follow(
        _ stacks: [StackSpec],
        timeout: Duration,
        checksRoutes: Bool = true,
        stopping: @escaping @Sendable () -> Bool,
        report: @escaping Reporter
    ) async -> [Failure] {
        let changed = stacks.filter { rollOuts[$0.name] != nil }
        var failures: [Failure] = []
        var pending = rollOuts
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
        guard failures.isEmpty, checksRoutes, let host = hosts.reachable.first else { return failures }
        // Skip paused stacks, including those that are still being migrated.
        let running = changed.filter { $0.from == nil && !$0.isPaused }
        let names = Set(running.flatMap(\.routes).map(\.key.description))
        let ports = Set(running.flatMap(\.relayedPorts).map(\.number))
        let follower = RouteFollower(asking: host, of: hosts, time: time)
        for problem in await follower.problems(at: names, relayedPorts: ports, stopping: stopping, report: report) {
            await report("note: \(problem)")
        }
        return []
    }
}
