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
        var all: [String: RollOutFollower] = [:]
        if let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) {
            for step in plan.steps where step.resource.kind == Stack.kind {
                let rollOut = RollOut(stack: step.resource.name, services: step.change.loginUpdates)
                all[step.resource.name] = await RollOutFollower.begin(rollOut, on: manager, of: hosts, time: time)
            }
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
        stopping: @escaping @Sendable () -> Bool,
        report: @escaping Reporter
    ) async -> [Failure] {
        let changed = stacks.filter { rollOuts[$0.name] != nil }
        var failures: [Failure] = []
        for name in changed.map(\.name) {
            let failure = await rollOuts[name]?.follow(timeout: timeout, stopping: stopping) { line in
                await report("\(name): \(line)")
            }
            if let failure { failures.append(failure) }
            // Report an interruption once, not for every stack.
            if stopping() { break }
        }
        guard failures.isEmpty, let host = hosts.reachable.first else { return failures }
        // Skip paused stacks, including those that are still being migrated.
        let running = changed.filter { $0.from == nil && !$0.isPaused }
        let names = Set(running.flatMap(\.routes).map(\.key.description))
        let ports = Set(running.flatMap(\.privatePorts).map(\.number))
        let follower = RouteFollower(asking: host, of: hosts, time: time)
        for problem in await follower.problems(at: names, privatePorts: ports, stopping: stopping, report: report) {
            await report("note: \(problem)")
        }
        return []
    }
}
