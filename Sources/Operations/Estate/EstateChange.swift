package import Estate
package import Planning
import Platform
package import Systems
import Workspace

/// Plans or applies the estate. Missing cloud servers are provisioned first.
package struct EstateChange: Workflow {
    package let context: OperationContext
    let selection: Selection
    /// The hosts to connect to. An empty list means all hosts.
    let hostNames: [String]
    let takesOver: Bool

    package init(_ context: OperationContext, selection: Selection, hostNames: [String], takesOver: Bool) {
        self.context = context
        self.selection = selection
        self.hostNames = hostNames
        self.takesOver = takesOver
    }

    package struct Preview: Sendable {
        package var plan: Plan
        /// The cloud servers to provision, if any. Nothing else can be planned until they exist.
        package var servers: ServerPlan?
        package var ingressWarnings: [Note]
    }

    package func preview() async throws -> Preview {
        let first = try await workspace.intent(selection)
        if let servers = try await missingServers(of: first.estate)?.servers {
            return Preview(plan: servers.plan, servers: servers, ingressWarnings: first.ingressWarnings)
        }
        let intent = try await completed(first)
        return try await connections.withAll(intent.estate.chosen(hostNames)) { hosts in
            let (design, note) = await leavingOutWaitingStacks(intent, on: hosts)
            async let standing = CheckoutGuard(context: context, intent: design).standing(on: hosts)
            let growth = Growth(design, on: hosts)
            var plan = try await Survey.make(growth?.forecast ?? design, hosts: hosts).plan
            if let growth { await GrowthSurvey(growth, hosts: hosts).complete(&plan) }
            if let note { plan.warnings = (plan.warnings ?? []) + [note] }
            return Preview(plan: try await standing.annotating(plan), ingressWarnings: intent.ingressWarnings)
        }
    }

    /// Provisions any missing cloud servers, then applies the estate file to the hosts.
    ///
    /// - Parameters:
    ///   - timeout: the seconds that a stack gets to become healthy.
    ///   - allowsRemovals: whether the plan may remove what other checkouts have added.
    package func apply(timeout: Int, allowsRemovals: Bool = false) async throws {
        let followUp = RemovalFollowUp(context: context)
        let undone: [RemovedStack] = try await followUp.forgetExpired()
        let first = try await workspace.intent(selection)
        let isAgreed = try await provisionServers(of: first.estate)
        let intent = try await completed(first)
        let run: Run = { design, hosts in
            let asking: OperationContext = isAgreed ? context.agreed : context
            return ApplyRun(
                context: asking,
                intent: design,
                sessions: hosts,
                timeout: timeout,
                allowsRemovals: allowsRemovals
            )
        }
        var outcome = try await begin(intent, run, mayResume: true)
        if case .interrupted(let growth) = outcome {
            try await GrowthRunner(growth, in: context.agreed, timeout: timeout).resumeServing()
            outcome = try await begin(intent, run, mayResume: false)
        }
        if case .confirmed(let growth) = outcome {
            try await GrowthRunner(growth, in: context.agreed, timeout: timeout).run()
        }
        await followUp.renewLimits(after: undone, in: intent.estate)
        workspace.report(intent.ingressWarnings)
        if case .applied(let waitingNote?) = outcome { return say(waitingNote) }
        guard selection.hasEstate, selection.has(StacksSystem.name) else { return }
        workspace.removeRecoveryLists(keepingImages: intent.stacks.contains { $0.lacksSourceCode == true })
    }

    private typealias Run = @Sendable (Design, any OpenHosts) -> ApplyRun

    /// A growth is returned, because its steps open their own connections.
    private enum Outcome {
        case applied(waitingNote: String?)
        case confirmed(Growth)
        /// The services may still be stopped. They must not wait for the prompt, or for a new host that has failed.
        case interrupted(Growth)
    }

    private func begin(_ intent: Design, _ makeRun: Run, mayResume: Bool) async throws -> Outcome {
        try await connections.withAll(intent.estate.chosen(hostNames)) { hosts in
            let (design, note) = await leavingOutWaitingStacks(intent, on: hosts)
            guard let growth = Growth(design, on: hosts) else {
                try await makeRun(design, hosts).perform(what: GrowthWork.command)
                return .applied(waitingNote: note)
            }
            if mayResume, growth.record.revision > 0 { return .interrupted(growth) }
            var run = makeRun(growth.forecast, hosts)
            run.complete = { await GrowthSurvey(growth, hosts: hosts).complete(&$0) }
            try await run.confirm(what: GrowthWork.command)
            return .confirmed(growth)
        }
    }

    /// Skips the stacks while they wait for the data of a recovery, because a restore needs the rest of the estate.
    ///
    /// - Returns: the design to plan, and a note for the operator if the stacks are left out.
    private func leavingOutWaitingStacks(_ intent: Design, on hosts: any HostAccess) async -> (Design, String?) {
        // An operator who asks for the stacks by name gets the refusal instead.
        guard !selection.only.contains(StacksSystem.name), let refusal = await RecoveryCheck.refusal(of: intent, hosts)
        else { return (intent, nil) }
        var design = intent
        design.selection.skip.insert(StacksSystem.name)
        return (design, "No stack is deployed, because \(refusal.what). Next, \(refusal.next ?? "").")
    }

    /// Provisions the missing cloud servers after a confirmation.
    ///
    /// - Returns: whether that confirmation also covers the plan for the hosts.
    private func provisionServers(of estate: Estate) async throws -> Bool {
        guard let missing = try await missingServers(of: estate) else { return false }
        let plan = missing.servers.plan
        guard plan.obstacles.isEmpty else { throw Failures(all: plan.obstacles) }
        say(dialogue.text(ofOrder: missing.servers))
        // If every host is new, no data is at risk, so one confirmation covers both provisioning the servers and
        // setting them up.
        let isAllNew = !takesOver && plan.steps.count { $0.change.action == .create } == estate.hosts.count
        try dialogue.agree(
            isAllNew ? "Provision these servers and apply the estate to them?" : "Provision these resources?",
            otherwise: "nothing was provisioned"
        )
        try await missing.account.provide(missing.servers.requests)
        return isAllNew
    }

    private func missingServers(of estate: Estate) async throws -> ServerAccount.Missing? {
        try await ServerAccount.missing(in: context, estate.chosen(hostNames), selection)
    }

    /// Returns the desired state to plan with. For an estate with cloud servers it is loaded again, because querying
    /// the provider may have revealed server addresses.
    private func completed(_ first: Design) async throws -> Design {
        var intent = first.estate.cloud == nil ? first : try await workspace.intent(selection)
        intent.takesOver = takesOver
        return intent
    }
}
