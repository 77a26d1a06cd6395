import Planning

/// Runs a cluster step as a reconciliation loop: it observes the cluster and acts, until nothing is left to do.
struct StepRunner: Sendable {
    let hosts: any HostAccess
    let system: SystemName
    let stage: Int
    let sink: ProgressSink
    /// Returns true once the operator has pressed Ctrl-C. Running actions then finish, and no new ones start.
    let isStopping: @Sendable () -> Bool
    var time = Stopwatch()

    /// The maximum number of attempts per action. Beyond it, something must be reverting the change.
    private static let maxAttempts = 3

    /// Observes the cluster and runs the step's pending actions, until none is left.
    ///
    /// - Returns: the failures. A failure on one host does not interrupt the actions running on others.
    func run<Step: ClusterStep>(_ step: Step) async -> [Failure] {
        var attempts: [String: Int] = [:]
        let failures: [Failure]? = try? await time.poll(
            within: step.stallTimeout,
            every: .milliseconds(300),
            telling: { await sink(.note(host: nil, "waiting for \($0)")) }
        ) {
            guard !isStopping() else { return .done([.stopped]) }
            let state = await step.observe(hosts)
            let decision = step.decide(state)
            let round = Self.round(of: decision.actions)
            guard round.isEmpty else {
                for action in round {
                    attempts[action.id, default: 0] += 1
                    if attempts[action.id, default: 0] > Self.maxAttempts { return .done([Self.undone(action, step)]) }
                }
                let failures = await perform(round, state, step)
                return failures.isEmpty ? .again : .done(failures)
            }
            if let failure = decision.failure { return .done([failure]) }
            return decision.waiting.map { .waiting($0, isMoving: decision.isMoving) } ?? .done([])
        } late: {
            [Failure(.timeout, "\(step.subject) is not ready: timed out waiting for \($0)", next: step.hint)]
        }
        return failures ?? [.stopped]
    }

    /// Returns the actions to run before observing again. An action that changes the cluster always runs alone.
    private static func round<Action: ClusterAction>(of actions: [Action]) -> ArraySlice<Action> {
        let pivot = actions.firstIndex(where: \.changesCluster)
        return pivot == 0 ? actions.prefix(1) : actions.prefix(pivot ?? actions.count)
    }

    private static func undone<Step: ClusterStep>(_ action: Step.Action, _ step: Step) -> Failure {
        let what = "\(action.change.summary): the change did not take effect after \(maxAttempts) attempts"
        return Failure(.failed, what, host: action.host, next: step.hint)
    }

    /// Runs the actions in order. Consecutive per-host actions run in parallel across hosts.
    private func perform<Step: ClusterStep>(
        _ actions: ArraySlice<Step.Action>,
        _ state: Step.State,
        _ step: Step
    ) async -> [Failure] {
        var rest = actions
        while let first = rest.first {
            let together = first.host == nil ? rest.prefix(1) : rest.prefix { $0.host != nil }
            rest = rest.dropFirst(together.count)
            let hosts = Dictionary(grouping: together) { $0.host ?? "" }
            let outcomes: [Failure?] = await Array(hosts.values).mapInParallel { await inOrder($0, state, step) }
            let failures: [Failure] = outcomes.compactMap { $0 }
            guard failures.isEmpty else { return failures.sorted { ($0.host ?? "") < ($1.host ?? "") } }
        }
        return []
    }

    private func inOrder<Step: ClusterStep>(_ actions: [Step.Action], _ state: Step.State, _ step: Step) async
        -> Failure?
    {
        for action in actions {
            let planned = action.step(of: system, stage: stage)
            let sink = sink
            let work = StepContext(
                hosts: hosts,
                report: { line in await sink(.note(host: action.host, line)) },
                isStopping: isStopping,
                time: time
            )
            let failure = await planned.follow(sink, time) { try await step.perform(action, state, work) }
            if let failure { return action.host.map(failure.on) ?? failure }
        }
        return nil
    }
}

extension Plan.Step {
    /// Runs `body` as this step, and reports its start and result to `sink`.
    ///
    /// - Returns: the failure, or nil on success.
    func follow(_ sink: ProgressSink, _ time: Stopwatch, _ body: () async throws -> Void) async -> Failure? {
        let start = time.now()
        await sink(.started(self))
        do {
            try await body()
            await sink(.finished(self, seconds: (time.now() - start) / .seconds(1)))
            return nil
        } catch {
            let failure = Failure.of(error, while: isClusterAction ? change.summary : "\(change.summary) \(resource)")
            await sink(.failed(self, failure))
            return failure
        }
    }
}

extension Failure {
    static let stopped = Failure(
        .interrupted,
        "interrupted; the steps that had already started have finished",
        next: "run `trivet apply` to continue"
    )
}
