import AgentAPI
import Estate
import Planning
import Systems
import Workspace

/// Runs an apply: it plans, asks for confirmation, locks the hosts, executes the plan, waits for rollouts and records
/// the result. No host is locked while the prompt is open.
struct ApplyRun: Workflow {
    let context: OperationContext
    var intent: Design
    var sessions: any OpenHosts
    /// The time that each stack gets to become healthy, in seconds.
    var timeout: Int
    /// Whether one reachable host is enough for this run, so that unreachable hosts do not count as failures.
    var needsOnlyOneHost = false
    /// The host name that the operator must type to confirm, because the plan removes something of it permanently.
    var nameToConfirm: String?
    /// Whether the plan may remove what other checkouts have added, without a separate confirmation.
    var allowsRemovals = false
    /// Inspects the plan before it is shown, and throws to reject it.
    var review: @Sendable (Plan) throws -> Void = { _ in }

    /// Adds the steps of a larger workflow to the plan that the operator reads.
    var complete: @Sendable (inout Plan) async -> Void = { _ in }
    /// Whether the operator has already read a plan that includes this one.
    var isAnnounced = false

    func perform(what: String) async throws { try await dialogue.whileBusy { try await planAndExecute(what) } }

    private func planAndExecute(_ what: String) async throws {
        if dialogue.assumeYes { try await lock(sessions, for: what) }
        var (survey, standing) = try await makeSurvey()
        if !isStepOfSwap, !isAnnounced { say(dialogue.text(of: survey.plan, full: false)) }
        guard survey.plan.obstacles.isEmpty else { throw Failures(all: survey.plan.obstacles + survey.plan.unseen) }
        guard !survey.plan.isEmpty else {
            try await recordEmptyPlan(survey.plan, what: what, standing)
            guard survey.plan.unseen.isEmpty else { throw Failures(all: survey.plan.unseen) }
            return await showOperatorLinks()
        }
        for failure in survey.plan.unseen { say("skipped: \(failure)\n") }
        if !allowsRemovals { try checkouts.confirmRemovals(in: survey.plan, standing) }
        if !dialogue.assumeYes {
            try ask()
            try await lock(sessions, for: what)
            let agreed = survey.plan
            (survey, standing) = try await makeSurvey()
            try Self.compare(survey.plan, with: agreed, asShownBy: dialogue)
        }
        var (failures, shortcomings) = ([Failure](), [String]())
        await checkouts.record(survey.plan, of: what, standing, on: sessions) {
            (failures, shortcomings) = await execute(survey)
            return failures.isEmpty && survey.plan.unseen.isEmpty
        }
        if failures.isEmpty, survey.plan.warnings?.contains(RuleCheck.postponed) == true {
            failures = await RuleCheck.run(intent, on: hosts).failures
            // The exit code for invalid input would promise that nothing was changed.
            for index in failures.indices { failures[index].kind = .refused }
        }
        await note(survey, what: what, failures: failures)
        guard failures.isEmpty, survey.plan.unseen.isEmpty else { throw Failures(all: failures + survey.plan.unseen) }
        guard !isStepOfSwap else { return }
        if shortcomings.isEmpty, !isAnnounced { say("Done.") }
        if !shortcomings.isEmpty { say("The plan is applied, but visitors cannot use everything yet:") }
        for line in shortcomings { say("  \(line)") }
        await showOperatorLinks()
    }

    /// Tells the operator how to open and publish each stack that is closed to strangers.
    private func showOperatorLinks() async {
        guard intent.estate.isPublic, intent.selection.has(StacksSystem.name), !isStepOfSwap else { return }
        guard let links = try? await sessions.reconnecting.ask(ConsoleAPI.operatorLinks, within: 10) else {
            guard intent.estate.stacks.contains(where: { $0.isPublished == false }) else { return }
            return say("No agent has created the links to the unpublished stacks. Run `trivet apply` again.")
        }
        for stack in intent.stacks.map(\.name) where links.contains(where: { $0.stack == stack }) {
            say("\n\(stack) is closed to strangers. " + invitation(links.filter { $0.stack == stack }))
            say("To publish it, set `published: true` for \(stack) in \(workspace.file), and run `trivet apply`.")
        }
    }

    private func invitation(_ links: [OperatorLink]) -> String {
        guard !context.isLogged else { return "For a link that lets you in, run `trivet apply` outside of CI." }
        let lines: [String] = links.map { link in
            guard RouteReport.way(of: link.name, in: intent.estate.edge) == .inside else { return link.url }
            return "\(link.name) has no HTTPS, which a link needs. Reach its service with `trivet forward`."
        }
        return "This link lets your browser in, if you open it within an hour:"
            + lines.map { "\n  \($0.visible)" }.joined()
    }

    /// Shows the plan and throws if it cannot be applied in full, for a workflow that applies it later.
    func preview() async throws { _ = try await showPlan() }

    /// Asks the operator to agree to a plan that is applied in several parts, and records what it adds.
    func confirm(what: String) async throws {
        let (plan, standing) = try await showPlan()
        try ask()
        try await lock(sessions, for: what)
        await checkouts.record(plan, of: what, standing, on: sessions) { false }
    }

    private func showPlan() async throws -> (Plan, CheckoutStanding) {
        let (survey, standing) = try await makeSurvey()
        say(dialogue.text(of: survey.plan, full: false))
        let failures = survey.plan.obstacles + survey.plan.unseen
        guard failures.isEmpty else { throw Failures(all: failures) }
        if !allowsRemovals { try checkouts.confirmRemovals(in: survey.plan, standing) }
        return (survey.plan, standing)
    }

    /// Whether a larger workflow has shown the plan, and keeps the stack's services stopped.
    private var isStepOfSwap: Bool { intent.ownSwap != nil }

    private var checkouts: CheckoutGuard { CheckoutGuard(context: context, intent: intent) }

    private func makeSurvey() async throws -> (Survey, CheckoutStanding) {
        async let reading = checkouts.standing(on: sessions)
        var intent = intent
        for index in intent.stacks.indices { intent.stacks[index].timeout = timeout }
        let builder = StackBuilder(context: context, design: intent)
        intent.services.buildImage = { try await builder.build($0, within: $1) }
        var survey = try await Survey.make(intent, hosts: hosts, leaderTimeout: .seconds(60))
        await complete(&survey.plan)
        try review(survey.plan)
        let standing = try await reading
        survey.plan = standing.annotating(survey.plan)
        return (survey, standing)
    }

    /// Records that this checkout is up to date. That is not worth failing for if another command holds the lock.
    private func recordEmptyPlan(_ plan: Plan, what: String, _ standing: CheckoutStanding) async throws {
        if dialogue.assumeYes { return await checkouts.record(plan, of: what, standing, on: sessions) }
        guard await checkouts.history(after: plan, of: what, standing) != nil else { return }
        do { try await lock(sessions, for: what) } catch { return }
        await checkouts.record(plan, of: what, try await checkouts.standing(on: sessions), on: sessions)
    }

    /// Throws if the plan differs from the confirmed one. The hosts may have changed while the prompt was open.
    static func compare(_ plan: Plan, with agreed: Plan, asShownBy dialogue: any Dialogue) throws {
        // A warning may contain a measurement, which differs each time.
        var plan = plan
        plan.warnings = agreed.warnings
        guard dialogue.text(of: plan, full: true) != dialogue.text(of: agreed, full: true) || !plan.obstacles.isEmpty
        else { return }
        throw Failure(
            .refused,
            "the plan changed while waiting for your confirmation, so nothing was changed",
            next: "run the same command again to see the new plan"
        )
    }

    private var hosts: any HostAccess {
        needsOnlyOneHost && !sessions.reachable.isEmpty ? ReachableHosts(hosts: sessions) : sessions
    }

    private func ask() throws {
        guard let name = nameToConfirm, dialogue.isInteractive else {
            return try dialogue.agree("Apply this plan?", otherwise: "nothing was changed")
        }
        let typed = dialogue.ask("Type the host's name, \(name), to apply this plan:")
        guard typed == name else { throw Failure(.declined, "nothing was changed") }
    }

    /// - Returns: the failures, and a sentence for each route that does not work yet.
    private func execute(_ survey: Survey) async -> (failures: [Failure], shortcomings: [String]) {
        let interrupts = dialogue.catchInterrupts()
        var shortcomings: [String] = []
        let failures = await dialogue.showProgress(on: intent.estate.hosts.map(\.name)) { show in
            await show(.planned(survey.plan.steps))
            let lasting = needsOnlyOneHost ? ReachableHosts(hosts: sessions.reconnecting) : sessions.reconnecting
            let follower = await DeploymentFollower.begin(survey.plan, of: lasting)
            var execution = Execution(survey: survey, hosts: hosts, isStopping: { interrupts.stopping }) {
                await show($0)
            }
            execution.releases = await releases(for: survey)
            let failures = await execution.run()
            interrupts.watch()
            let outcome = await follower.follow(execution, after: failures, timeout: .seconds(timeout)) { line in
                await show(.note(host: nil, line))
            }
            guard outcome.failures.isEmpty, !interrupts.stopping else { return outcome.failures }
            guard !isStepOfSwap else { return await execution.cleanUp() }
            shortcomings = outcome.remarks.map(\.visible)
            shortcomings += await follower.shortcomings(
                in: intent.estate,
                hasNewRecords: survey.plan.steps.contains { $0.system == DNSSystem.name && $0.isClusterAction },
                stopping: { interrupts.stopping }
            ) { line in await show(.note(host: nil, line)) }
            return await execution.cleanUp()
        }
        return (failures, shortcomings)
    }

    private func releases(for survey: Survey) async -> StackReleases {
        var origin = ReleaseOrigin(.deployment, who: dialogue.operatorName)
        if survey.plan.steps.contains(where: \.isRelease), let git = await checkouts.gitState() {
            origin.commit = git.commit
            origin.hasUncommittedChanges = git.uncommitted.isEmpty ? nil : true
        }
        return StackReleases(by: origin, barriers: survey.barriers, isFinal: isStepOfSwap, time: time)
    }

    /// Records the whole run on every host whose agent responds, so that the event outlives any of them.
    private func note(_ survey: Survey, what: String, failures: [Failure]) async {
        guard !survey.plan.isEmpty else { return }
        let changed: [String] = Set(survey.plan.steps.compactMap(\.host)).sorted()
        var detail = survey.plan.summary
        if !failures.isEmpty { detail += " \(failures.count) failed." }
        if !changed.isEmpty { detail += " Hosts: \(changed.joined(separator: ", "))." }
        let note = JournalNote(who: dialogue.operatorName, what: what, subject: intent.estate.name, detail: detail)
        _ = await sessions.each { name in
            _ = try await sessions.ask(JournalAPI.record, note, of: [name], within: 5)
        }
    }
}

/// Wraps the host connections, so that unreachable hosts are not reported as failures.
private struct ReachableHosts: HostAccessWrapper {
    let hosts: any HostAccess
    var failures: [Failure] { [] }
}

extension Workflow {
    /// Applies a part of the estate to all hosts, as one step of a larger workflow.
    func apply(_ selection: Selection, for command: String) async throws {
        let intent = try await workspace.intent(selection)
        try await connections.withAll(intent.estate.hosts) { hosts in
            try await ApplyRun(context: context, intent: intent, sessions: hosts, timeout: 300).perform(what: command)
        }
    }
}
