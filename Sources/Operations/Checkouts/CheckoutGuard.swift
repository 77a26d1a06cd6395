import Estate
import FoundationEssentials
import Planning
import Systems
import Workspace

/// Keeps an outdated checkout from removing what another one has added. See docs/internals/apply.md, "Several checkouts".
struct CheckoutGuard: Workflow {
    let context: OperationContext
    let intent: Design

    private var git: GitDirectory { GitDirectory(path: workspace.directory) }

    /// Compares this checkout with the hosts' history, without changing either.
    func standing(on hosts: any HostAccess) async throws -> CheckoutStanding {
        async let checkout = Checkout.read(workspace, intent)
        let read = await ApplyHistory.copies(on: hosts)
        let copies: [ApplyHistory] = read.byHost.values.compactMap { $0 }
        let history = ApplyHistory(of: intent.estate.name, merging: copies)
        var standing = CheckoutStanding(checkout: try await checkout, history: history, selection: intent.selection)
        if copies.isEmpty { standing.unreadable = read.failures.compactMap(\.host) }
        standing.gitProblem = await git.problem()
        standing.laterCommits = await git.descendants(among: standing.ownCommits)
        // Git is asked only about the parts that this checkout's own applies do not explain.
        let witnesses: [ApplyRecord] = standing.unknown.flatMap(standing.witnesses)
        standing.ancestry = await git.ancestry(of: witnesses.compactMap(\.git))
        return standing
    }

    /// Throws unless the operator agrees separately to the plan's removals of what others have added.
    func confirmRemovals(in plan: Plan, _ standing: CheckoutStanding) throws {
        guard plan.removalsOfOthers != nil else { return }
        let canAsk = dialogue.isInteractive && !dialogue.assumeYes
        guard canAsk, dialogue.confirm("Remove what another checkout has added?") else { throw standing.refusal }
    }

    /// Returns the version of the checkout's files, or nil outside of Git.
    func gitState() async -> GitState? {
        let composeFiles: [String] = intent.estate.stacks.flatMap { [$0.compose] + ($0.overrides ?? []) }
        return await git.state(estateFile: workspace.file, composeFiles: composeFiles)
    }

    /// Returns the history with this apply, or nil if there is nothing new to record.
    func history(after plan: Plan, of command: String, _ standing: CheckoutStanding) async -> ApplyHistory? {
        let record = ApplyRecord(
            id: String(UUID().uuidString.prefix(13)),
            checkout: standing.checkout.id,
            directory: workspace.directory,
            who: dialogue.operatorName,
            command: command,
            time: Date(),
            git: await gitState(),
            stack: intent.selection.stack,
            hasChanged: !plan.isEmpty
        )
        return standing.history(after: record, removesUnknown: plan.removalsOfOthers != nil)
    }

    /// Records a plan that has nothing left to do. The hosts must be locked.
    func record(_ plan: Plan, of command: String, _ standing: CheckoutStanding, on hosts: any HostAccess) async {
        await record(plan, of: command, standing, on: hosts) { plan.unseen.isEmpty }
    }

    /// Records a plan's additions before it runs, because an interrupted apply also adds things. Its removals are
    /// recorded only if `run` reports success, so that a part stays protected for as long as it may exist.
    func record(
        _ plan: Plan,
        of command: String,
        _ standing: CheckoutStanding,
        on hosts: any HostAccess,
        around run: () async -> Bool
    ) async {
        guard let final = await history(after: plan, of: command, standing) else {
            _ = await run()
            return
        }
        var begun = final.withoutRemovals(since: standing.history)
        begun.outline = standing.history.outline
        await store(begun, on: hosts)
        if await run(), final != begun { await store(final, on: hosts) }
    }

    /// A failure does not stop the apply, which may be the repair of a full disk.
    private func store(_ history: ApplyHistory, on hosts: any HostAccess) async {
        for failure in await history.store(on: hosts) { say("warning: \(failure)") }
    }
}
