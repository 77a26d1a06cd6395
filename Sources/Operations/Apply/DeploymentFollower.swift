import Estate
import Planning
import Systems

/// Waits until the stacks that a plan changes have their results, and their routes respond.
struct DeploymentFollower: Sendable {
    struct Outcome {
        var failures: [Failure] = []
        /// Sentences about the parts of the stacks that did not work before their releases either.
        var remarks: [String] = []
    }

    private let hosts: any HostAccess
    private let time: Stopwatch
    private let changed: [String]
    /// The followers of the services that only get new registry logins, by stack.
    private let logins: [String: RollOutFollower]

    /// Records the current tasks of the stacks that make no release. Call this before the plan is executed.
    static func begin(_ plan: Plan, of hosts: any HostAccess, time: Stopwatch = Stopwatch()) async -> Self {
        let steps: [Plan.Step] = plan.steps.filter { $0.resource.kind == Stack.kind }
        var logins: [String: RollOutFollower] = [:]
        if steps.contains(where: { $0.change.loginUpdates != nil }),
            let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts))
        {
            for step in steps where step.change.loginUpdates != nil {
                let rollOut = RollOut(stack: step.resource.name, services: step.change.loginUpdates)
                logins[step.resource.name] = await RollOutFollower.begin(rollOut, on: manager, of: hosts, time: time)
            }
        }
        return DeploymentFollower(hosts: hosts, time: time, changed: steps.map(\.resource.name), logins: logins)
    }

    /// Waits for the releases that an execution has begun. One stack's failure does not end the wait for the others.
    ///
    /// - Parameters:
    ///   - failures: the errors of the execution. The outcome has them too, with what has become of their releases.
    ///   - timeout: the longest time without progress.
    func follow(_ execution: Execution, after failures: [Failure], timeout: Duration, report: @escaping Reporter) async
        -> Outcome
    {
        let isStopping = execution.isStopping
        var outcome = Outcome(failures: failures)
        var results: [String: ReleaseProgress] = [:]
        let begun: [String: StackReleases.Entry] = execution.releases.reported
        if !begun.isEmpty {
            let follower = ReleaseFollower(
                hosts: hosts,
                time: time,
                timeout: timeout,
                isStopping: isStopping,
                report: report
            )
            results = await follower.follow(begun.mapValues(\.terms.number), asking: begun.values.first?.manager) {
                await execution.releases.deliverReport(of: $0.release.stack, hosts)
                if $0.needsDeployment { await execution.deployAgain($0.release.stack) }
            }
        }
        for (stack, entry) in execution.releases.reported.sorted(by: { $0.key < $1.key }) {
            let progress: ReleaseProgress? = results[stack]
            if let cause = entry.failure {
                outcome.failures.removeAll { $0 == cause }
                outcome.failures.append(progress?.explaining(cause) ?? cause)
            } else if let progress, progress.release.result != nil {
                if let failure = progress.failure { outcome.failures.append(failure) }
                outcome.remarks += progress.remarks
            } else if !isStopping() || !outcome.failures.contains(where: { $0.kind == .interrupted }) {
                outcome.failures.append(ReleaseProgress.unfinished(progress, of: stack, isInterrupted: isStopping()))
            }
        }
        guard failures.isEmpty, !isStopping() else { return outcome }
        let restarts: [Failure?] = await logins.sorted { $0.key < $1.key }.mapInParallel { stack, follower in
            await follower.follow(timeout: timeout, stopping: isStopping) { await report("\(stack): \($0)") }
        }
        outcome.failures += restarts.compactMap { $0 }
        return outcome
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
        let changed = running.filter { self.changed.contains($0.name) }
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
