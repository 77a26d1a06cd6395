package import Planning

/// Removes the logins and allow-lists that the estate file does not have, once all deployments have succeeded.
package struct GuardRemovalStep: CleanupStep {
    package static let actionID = "remove route guards"

    let rules: RouteRulesStep

    package var subject: String { "the removal of the routes' guards" }
    package var hint: String { rules.hint }

    package func observe(_ hosts: any HostAccess) async -> RouteRulesStep.State { await rules.observe(hosts) }

    package func decide(_ state: RouteRulesStep.State) -> Decision<RouteRulesStep.Action> {
        guard case .success(let stored) = state.stored else { return state.waitingForHosts }
        let goal = rules.goal(over: stored.content, state)
        let before = goal.beforeDeployment(over: stored.content)
        let after = goal.afterDeployment(over: stored.content)
        guard before != after else { return state.waitingForHosts }
        let summary = "remove logins and allow-lists, if all deployments succeed"
        return Decision([state.action(Self.actionID, summary, from: before, to: after)])
    }

    package func perform(_ action: RouteRulesStep.Action, _ state: RouteRulesStep.State, _ work: StepContext)
        async throws
    {
        try await rules.perform(action, state, work)
    }
}
