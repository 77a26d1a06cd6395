import Estate
import FoundationEssentials
package import Planning

/// Stores the routes' rules in the Swarm before the stacks are deployed, and waits until the hosts use them.
package struct RouteRulesStep: ClusterStep {
    package struct State: Sendable {
        var stored: Result<StoredRules.Revision, Failure>
        var manager: String?
        var reachable: [String]
        /// The progress of each host whose agent responds and can enforce rules.
        var agents: [String: RulesProgress]
        /// See ``Publication/newStacks(asking:of:)``.
        var newStacks: Set<String> = []
    }

    package struct Action: ClusterAction {
        package var id: String
        /// The change for the plan. It counts as a change of content if Caddy must reload.
        package var change: Change
        var number: Int
        var content: StoredRules

        package var host: String? { nil }
        package var changesCluster: Bool { true }
    }

    package static let actionID = "store route rules"

    let goal: RulesGoal
    let hostNames: [String]
    var publication = Publication()

    package var subject: String { "the configuration of the routes" }
    package var hint: String { "see `trivet routes`, and `journalctl -u trivet-agent` on the hosts" }

    package func observe(_ hosts: any HostAccess) async -> State {
        async let agents = Self.progress(of: hosts, within: hasRules ? 10 : 2)
        let seen = await SwarmState.read(hosts)
        let manager = SwarmState.manager(among: hosts, seen: seen)
        let isFresh = hosts.failures.isEmpty && seen.values.allSatisfy { $0.onceRunning == .inactive }
        var stored = Result<StoredRules.Revision, Failure>.success(StoredRules.Revision())
        var new: Set<String> = []
        do {
            guard manager != nil || isFresh else { throw Self.noManager }
            if let manager { stored = .success(try await StoredRules.read(from: hosts.docker(on: manager))) }
            new = try await publication.newStacks(asking: manager, of: hosts)
        } catch {
            let failure = Failure.of(error, while: "reading the routes' rules")
            stored = .failure(manager.map(failure.on) ?? failure)
        }
        return State(
            stored: stored,
            manager: manager,
            reachable: hosts.reachable,
            agents: await agents,
            newStacks: new
        )
    }

    private var hasRules: Bool { goal.rules != EdgeRules() || publication.mayCloseAny }

    /// Returns the goal with the routes of unpublished stacks closed.
    func goal(over stored: StoredRules, _ state: State) -> RulesGoal {
        var goal = goal
        publication.close(&goal, over: stored, new: state.newStacks)
        return goal
    }

    /// Assumes that the agents which the plan starts or restarts can enforce rules.
    package func expecting(_ steps: [Plan.Step], in state: State) -> State {
        var expected = state
        for step in steps where step.resource.name == "trivet-agent.service" {
            guard let host = step.host, expected.agents[host] == nil else { continue }
            expected.agents[host] = RulesProgress(inAgent: 0, inCaddy: 0)
        }
        return expected
    }

    package func decide(_ state: State) -> Decision<Action> {
        switch state.stored {
        case .failure(let failure):
            // The plan of an estate without rules does not depend on reading them.
            return hasRules ? Decision(failure: failure) : state.waitingForHosts
        case .success(let stored):
            let next = goal(over: stored.content, state).beforeDeployment(over: stored.content)
            let isLost = state.highestNumber > stored.number
            guard next != stored.content || isLost else { return state.waitingForHosts }
            if let refusal = refusal(in: state) { return Decision(failure: refusal) }
            return Decision([state.action(Self.actionID, "update the routes' rules", from: stored.content, to: next)])
        }
    }

    package func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        guard let manager = state.manager else { throw Self.noManager }
        let old = try state.stored.get().content.rules
        try await TargetChecks.run(for: action.content.rules, replacing: old, on: work.hosts)
        let name = "\(StoredRules.configPrefix)\(action.number)"
        let text = StatusCoding.encoder().text(action.content)
        let create = Command(
            "docker",
            ["config", "create", "--label", "\(StoredRules.label)=", name, "-"],
            input: text
        )
        let next = "fix the reported error, then run the same command again"
        try await work.hosts.run(create, on: manager, "storing the routes' rules failed", next: next)
        let outdated = try state.stored.get().configs
        guard !outdated.isEmpty else { return }
        // A config that stays is ignored, and the next change removes it.
        _ = try? await work.hosts.run(Command("docker", ["config", "rm"] + outdated), on: manager)
    }

    /// Refuses a change that a host might ignore. Once all hosts have accepted rules, a lost host does not block it.
    private func refusal(in state: State) -> Failure? {
        let required = state.highestNumber == 0 ? hostNames : state.reachable
        let unfit = required.filter { state.agents[$0] == nil }.joined(separator: ", ")
        guard !unfit.isEmpty else { return nil }
        return Failure(
            .refused,
            "the routes' rules and the stacks that use them were not changed: the agent on \(unfit) is too old or does not respond",
            next: "run `trivet apply` for the whole estate while all hosts are up"
        )
    }

    private static func progress(of hosts: any HostAccess, within seconds: Double) async -> [String: RulesProgress] {
        await hosts.each { try await hosts.ask(RulesProgress.endpoint, of: [$0], within: seconds) }.byHost
    }

    private static let noManager = Failure(
        .unreachable,
        "no Swarm manager with a quorum can be reached, so the routes' rules were not changed",
        next: "trivet status"
    )
}

extension RouteRulesStep {
    init(_ design: Design) {
        var services: [String: String] = [:]
        for stack in design.estate.stacks { services.merge(stack.servicesByRoute) { first, _ in first } }
        var rules = design.estate.edgeRules
        // Old agents cannot serve a path either. An entry makes such a route wait for new agents.
        for route in services.keys where rules.routes[route] == nil {
            let key = RouteKey(route)
            if !key.path.isEmpty { rules.routes[route] = RouteOptions() }
        }
        self.init(
            goal: RulesGoal(rules: rules, services: services, stack: design.selection.stack),
            hostNames: design.estate.hosts.map(\.name),
            publication: Publication(design, rules: rules)
        )
    }

    /// Whether the stack may be deployed only after this step has succeeded.
    func isNeeded(by stack: StackSpec) -> Bool {
        publication.mayClose(stack.name) || stack.routes.contains { goal.rules.routes[$0.key.description] != nil }
    }
}

extension RouteRulesStep.State {
    /// Agents never go back to a lower number, so a new config must exceed their numbers too.
    var highestNumber: Int {
        let inSwarm: Int = (try? stored.get())?.number ?? 0
        return max(inSwarm, agents.values.map(\.inAgent).max() ?? 0)
    }

    var waitingForHosts: Decision<RouteRulesStep.Action> {
        guard case .success(let revision) = stored else { return Decision(waiting: "a Swarm manager") }
        let late: [String] = reachable.filter { (agents[$0]?.inCaddy ?? 0) < revision.number }
        return Decision(waiting: late.isEmpty ? nil : "Caddy on \(late.joined(separator: ", ")) to load the rules")
    }

    func action(_ id: String, _ summary: String, from old: StoredRules, to new: StoredRules) -> RouteRulesStep.Action {
        let (before, after) = (Set(old.unpublished ?? []), Set(new.unpublished ?? []))
        let stacks = before.symmetricDifference(after).sorted().map {
            "stack \($0): \(after.contains($0) ? "its public routes are closed until it has `published: true`" : "published")"
        }
        let details = stacks + new.rules.changes(from: old.rules)
        let reloads = new.rules.seenByCaddy != old.rules.seenByCaddy
        let change = Change(.change, summary, details: details, isOfContent: reloads)
        return RouteRulesStep.Action(id: id, change: change, number: highestNumber + 1, content: new)
    }
}
