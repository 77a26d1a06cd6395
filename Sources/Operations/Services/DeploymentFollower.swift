package import Estate
package import Planning
import Systems

/// Follows the stacks that a plan changes to the end of their roll-outs, and until visitors reach them.
package struct DeploymentFollower: Sendable {
    private let hosts: any HostAccess
    private let time: Stopwatch
    /// By the names of their stacks.
    private let rollOuts: [String: RollOutFollower]

    /// Begun before anything changes.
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

    /// - Parameters:
    ///   - stacks: those that are to run.
    ///   - timeout: for each.
    /// - Returns: what failed.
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
            // One word of it is enough, however many stacks there are.
            if stopping() { break }
        }
        guard failures.isEmpty, let host = hosts.reachable.first else { return failures }
        // What is still to move in is paused.
        let names = Set(changed.filter { $0.from == nil }.flatMap(\.routes).map(\.hostName))
        let follower = RouteFollower(asking: host, of: hosts, time: time)
        for problem in await follower.problems(at: names, stopping: stopping, report: report) {
            await report("note: \(problem)")
        }
        return []
    }
}
