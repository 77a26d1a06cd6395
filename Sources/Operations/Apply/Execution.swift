import Estate
package import Planning
import Systems

/// Executes a plan. Hosts work in parallel, but engines such as Docker restart on one host at a time. After a failure,
/// unaffected steps still run.
package struct Execution: Sendable {
    let survey: Survey
    let hosts: any HostAccess
    var time = Stopwatch()
    /// Returns true once the operator has pressed Ctrl-C. Running steps then finish, and no new ones start.
    var isStopping: @Sendable () -> Bool = { false }
    var releases = StackReleases()
    let sink: ProgressSink
    private let turnstile = Turnstile()

    /// Executes the plan and returns all failures, or an empty array on success.
    package func run() async -> [Failure] {
        let failures = await performStages()
        await releases.abandonRest(hosts)
        return failures
    }

    /// Repeats the deployment of a stack whose release asks for it. The release has the result.
    func deployAgain(_ stack: String) async {
        guard let manager = releases.reported[stack]?.manager else { return }
        for work in deployments where work.step.resource.name == stack {
            await sink(.note(host: nil, "\(stack): Docker could not start a container, so it is deployed again"))
            _ = await apply(work.item, work.step, on: manager)
        }
    }

    private var deployments: [Work] {
        survey.plan.steps.filter(\.isRelease).compactMap { (step: Plan.Step) -> Work? in
            guard case .estate(let items) = survey.blueprint.stages[step.stage] else { return nil }
            return items.first { $0.resource.id == step.resource }.map { (item: $0, step: step) }
        }
    }

    /// Begins the releases of the stacks with mounted directories, because an edit there changes their pages at once.
    private func announceEdits() async -> [Failure] {
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else { return [] }
        for work in deployments where work.step.change.action == .change {
            guard case .stack(let stack) = work.item.resource,
                stack.services.contains(where: { $0.revisions?.isEmpty == false })
            else { continue }
            do { try await releases.announce(stack, work.step.change, on: manager, hosts) } catch {
                return [Failure.of(error)]
            }
        }
        return []
    }

    private func performStages() async -> [Failure] {
        var failures: [Failure] = []
        var lost: Set<String> = []
        var broken: Set<SystemName> = []
        for (index, stage) in survey.blueprint.stages.enumerated() {
            let steps = survey.plan.steps.filter { step in
                step.stage == index && !(step.needs.map(broken.contains) ?? false)
            }
            guard !steps.isEmpty || isAwaited(stage, at: index) else { continue }
            guard !isStopping() else { return failures + [.stopped] }
            switch stage {
            case .hosts(let items):
                let new = await perform(steps.filter { !lost.contains($0.host ?? "") }, items: items)
                lost.formUnion(new.compactMap(\.host))
                failures += new
            case .step(_, let step) where step is any CleanupStep: continue
            case .step(let system, let step):
                var new: [Failure] = step is VolumeSeeding ? await announceEdits() : []
                if new.isEmpty { new = await perform(step, of: system, stage: index, without: lost) }
                if !new.isEmpty, step.isNeededBySystem { broken.insert(system) }
                failures += new
                if !new.isEmpty, step.isPrerequisite { return failures }
            case .estate(let items): failures += await perform(steps, items: items)
            }
        }
        return failures
    }

    /// Whether later steps depend on a stage, which must then be checked although it has nothing to change.
    private func isAwaited(_ stage: Blueprint.Stage, at index: Int) -> Bool {
        guard case .step(_, let step) = stage, step.runsWithoutPlannedActions else { return false }
        return survey.plan.steps.contains { $0.stage > index }
    }

    /// Performs the plan's ``CleanupStep``s, which ``run()`` leaves out.
    package func cleanUp() async -> [Failure] {
        var failures: [Failure] = []
        for case (let index, .step(let system, let step)) in survey.blueprint.stages.enumerated() {
            guard step is any CleanupStep, survey.plan.steps.contains(where: { $0.stage == index }) else { continue }
            failures += await perform(step, of: system, stage: index, without: [])
        }
        return failures
    }

    private func perform(_ steps: [Plan.Step], items: [String: [Item]]) async -> [Failure] {
        let byHost: [String: [Plan.Step]] = Dictionary(grouping: steps) { $0.host ?? "" }
        let reachable: [String] = byHost.keys.filter { hosts.reachable.contains($0) }.sorted()
        let failures: [Failure?] = await reachable.mapInParallel { host in
            await perform(byHost[host] ?? [], items: items[host] ?? [], on: host)
        }
        return failures.compactMap { $0 }
    }

    /// Runs one host's steps in order. It stops at the first failure, because later steps may depend on earlier ones.
    private func perform(_ steps: [Plan.Step], items: [Item], on host: String) async -> Failure? {
        for step in steps {
            guard !isStopping() else { return Failure.stopped.on(host) }
            if let failure = await perform(step, items, on: host) { return failure.on(host) }
        }
        return nil
    }

    private func perform(_ step: Plan.Step, _ items: [Item], on host: String) async -> Failure? {
        guard let item = items.first(where: { $0.resource.id == step.resource }) else { return nil }
        guard step.change.oneAtATime else { return await apply(item, step, on: host) }
        guard await turnstile.enter() else {
            return Failure(
                .failed,
                "\(step.resource.name) was not restarted, because its restart failed on another host",
                next: "fix the other host, then run `trivet apply` again"
            )
        }
        let failure = await apply(item, step, on: host)
        await turnstile.leave(failed: failure != nil)
        return failure
    }

    private func apply(_ item: Item, _ step: Plan.Step, on host: String) async -> Failure? {
        let sink = sink
        return await step.follow(sink, time) {
            let report: Reporter = { line in await sink(.detail(step, line)) }
            guard case .stack(let stack) = item.resource, step.isRelease else {
                return try await hosts.apply(item.resource, step.change, system: item.system, on: host, report: report)
            }
            try await releases.deploy(stack, step.change, on: host, hosts, report: report)
        }
    }

    private func perform(
        _ step: any ClusterStep,
        of system: SystemName,
        stage: Int,
        without lost: Set<String>
    ) async -> [Failure] {
        let runner = StepRunner(
            hosts: hosts.without(lost),
            system: system,
            stage: stage,
            sink: sink,
            isStopping: isStopping,
            time: time
        )
        let failures = await runner.run(step)
        guard !lost.isEmpty, failures.contains(where: { $0.kind == .unreachable }) else { return failures }
        // Only name the unreachable hosts here, because their errors were reported when they failed earlier in this
        // run.
        let what = "\(step.subject) was not changed, because \(lost.sorted().joined(separator: ", ")) failed"
        return [Failure(.failed, what, next: "fix the errors above, then run `trivet apply` again")]
    }

    /// Runs estate-wide steps, such as stack deployments, on one Swarm manager. A failure does not stop the rest.
    private func perform(_ steps: [Plan.Step], items: [Item]) async -> [Failure] {
        guard let manager = SwarmState.manager(among: hosts, seen: await SwarmState.read(hosts)) else {
            return [
                Failure(
                    .refused,
                    "no Swarm manager with a quorum can be reached, so no stack was changed",
                    next: "fix the errors above, then run `trivet apply` again"
                )
            ]
        }
        var work: [Work] = []
        for step in steps {
            if let item = items.first(where: { $0.resource.id == step.resource }) { work.append((item, step)) }
        }
        var failures: [Failure] = []
        for batch in StackBatches.of(work.map { $0.item.resource }) {
            failures += await applyInParallel(batch.map { work[$0] }, on: manager)
            if failures.last == Failure.stopped { break }
        }
        return failures
    }

    private typealias Work = (item: Item, step: Plan.Step)

    /// Returns the failures in the plan's order, followed by the interruption if a step was left out.
    private func applyInParallel(_ batch: [Work], on manager: String) async -> [Failure] {
        await withTaskGroup(of: (Int, Failure?).self, returning: [Failure].self) { group in
            var failures = [Failure?](repeating: nil, count: batch.count)
            for (index, work) in batch.enumerated() {
                if index >= StackBatches.width, let (done, failure) = await group.next() { failures[done] = failure }
                guard !isStopping() else {
                    failures[index] = Failure.stopped
                    break
                }
                group.addTask { (index, await apply(work.item, work.step, on: manager)) }
            }
            for await (done, failure) in group { failures[done] = failure }
            return failures.compactMap { $0 }
        }
    }
}
