import EngineTypes
import Estate
package import Planning
import Platform
package import Systems

/// The result of planning: the desired state of the hosts, and the steps that lead to it.
package struct Survey: Sendable {
    package var blueprint: Blueprint
    package var plan: Plan
    /// The reason why no rollback may pass the next release of a stack, by stack.
    var barriers: [String: String] = [:]

    /// Reads every host and computes the plan, without changing anything.
    ///
    /// - Parameter leaderTimeout: how long to wait for the Swarm to elect a leader.
    package static func make(_ intent: Design, hosts: any HostAccess, leaderTimeout: Duration = .zero) async throws
        -> Survey
    {
        guard !hosts.reachable.isEmpty else {
            // Report only the connection errors. Any other error would be a consequence of them.
            let plan = Plan(estate: intent.estate.name, steps: [], unseen: hosts.failures)
            return Survey(blueprint: Blueprint(stages: []), plan: plan)
        }
        if leaderTimeout > .zero { await SwarmState.awaitManager(hosts, within: leaderTimeout) }
        let hosts = CommandResultCache(hosts)
        let known = hosts.reachable.compactMap { host in hosts.facts(of: host).map { (host, $0) } }
        var seen = intent
        seen.observed.facts = Dictionary(uniqueKeysWithValues: known)
        let refusals: [Failure] = HostRenames(seen).obstacles + Growth.obstacles(to: seen)
        guard refusals.isEmpty else {
            // Return only these errors, because any planned step or advice would rest on wrong names or storage.
            let plan = Plan(estate: intent.estate.name, steps: [], unseen: hosts.failures, obstacles: refusals)
            return Survey(blueprint: Blueprint(stages: []), plan: plan)
        }
        seen.stacks = SecurityOptionCheck.stacks(fitting: seen)
        seen.observed.volumeConfigs = await configs(intent, hosts)
        seen.observed.routerPasswords = await PasswordChange.read(from: hosts, of: intent.estate)
        seen.observed.postgresPasswords = await PostgresPasswords.read(from: hosts, of: intent.estate)
        if intent.selection.hasEstate, intent.selection.has(StacksSystem.name), let seeding = VolumeSeeding(seen) {
            seen.stacks = await seeding.stacksWithRevisions(hosts)
        }
        let design = seen
        let full = AllSystems.blueprint(design)
        var blueprint = full.selecting(intent.selection)
        blueprint.retire(from: hosts, full: full, selection: intent.selection)
        blueprint.narrow(to: intent.growth?.scope ?? .everything)
        var plan = Plan(estate: intent.estate.name, steps: [], unseen: hosts.failures)
        let selected = blueprint
        async let releases = ReleaseNotices.read(for: design, hosts)
        async let outlooks = outlooks(selected, hosts)
        async let stacks = DeployedStacks.read(selected, design: design, hosts)
        let read = await hosts.each { host in try await steps(on: host, of: hosts, blueprint: selected) }
        plan.unseen += read.failures
        for host in intent.estate.hosts {
            plan.steps += read.byHost[host.name]?.steps ?? []
            plan.unseen += read.byHost[host.name]?.failures ?? []
        }
        let hostFailures = plan.unseen.count
        await addStacks(try await stacks, in: design, to: &plan, &blueprint, hosts)
        add(await outlooks, to: &plan, skipsStacks: plan.unseen.count > hostFailures)
        await addObstaclesAndWarnings(to: &plan, blueprint, in: design, hosts)
        let notices: [String] = await releases.warnings(about: plan)
        if !notices.isEmpty { plan.warnings = notices + (plan.warnings ?? []) }
        return Survey(blueprint: blueprint, plan: plan, barriers: barriers(of: plan, in: design))
    }

    private static func barriers(of plan: Plan, in design: Design) -> [String: String] {
        let released = Set(plan.steps.filter(\.isRelease).map(\.resource.name))
        var barriers: [String: String] = [:]
        for stack in design.stacks where released.contains(stack.name) {
            barriers[stack.name] = design.barrier(for: stack)
        }
        return barriers
    }

    private static func addObstaclesAndWarnings(
        to plan: inout Plan,
        _ blueprint: Blueprint,
        in design: Design,
        _ hosts: any HostAccess
    ) async {
        let differences = HostDifferences(design)
        plan.obstacles += differences.obstacles + AllSystems.obstacles(to: plan, in: design)
        plan.obstacles += await PreflightCheck.obstacles(to: plan, blueprint, in: design, hosts)
        plan.obstacles += await RetiredKeys.obstacles(to: plan, in: design, hosts)
        plan.obstacles += await DatabaseTrash.obstacles(to: plan, of: design.estate, hosts)
        if let refusal = await RecoveryCheck.refusal(of: design, hosts) { plan.obstacles.append(refusal) }
        let rules = await RuleCheck.run(design, on: hosts)
        plan.obstacles += rules.failures
        let warnings =
            await networkWarnings(about: plan, in: design, hosts) + differences.warnings
            + SharedTimeZone(design).warnings + FirewallSystem.metadataWarnings(about: plan)
        let all: [String] =
            warnings + rules.warnings + PasswordChange(design).warnings(about: plan) + (plan.warnings ?? [])
        plan.warnings = all.isEmpty ? nil : all
    }

    private static func networkWarnings(about plan: Plan, in design: Design, _ hosts: any HostAccess) async -> [String]
    {
        let planned = design.stacks.filter { design.selection.stack ?? $0.name == $0.name }
        var warnings: [String] = await NetworkMTUCheck.warnings(in: design, hosts)
        warnings += planned.flatMap(\.outsideWarnings).map(\.visible)
        warnings += FirewallSystem.vpnWarnings(about: plan, in: design)
        warnings += await ReloadCheck.warnings(about: plan, in: design.estate, hosts)
        return warnings
    }

    /// Reads each host's volume configuration when a single stack is deployed. Returns nil otherwise.
    private static func configs(_ intent: Design, _ hosts: any HostAccess) async -> [String: VolumeConfig]? {
        guard intent.selection.stack != nil else { return nil }
        let read = await hosts.each { try await hosts.run(Command("cat", [VolumeConfig.path]), on: $0).output }.byHost
        return read.compactMapValues(VolumeConfig.init(text:))
    }

    /// Plans one host's steps. It observes all the host's resources in a single request.
    private static func steps(
        on host: String,
        of hosts: any HostAccess,
        blueprint: Blueprint
    ) async throws -> (steps: [Plan.Step], failures: [Failure]) {
        let stages = blueprint.stages.enumerated().compactMap { index, stage -> (Int, [Item])? in
            if case .hosts(let all) = stage { (index, all[host] ?? []) } else { nil }
        }
        var observed = ArraySlice(try await hosts.observe(stages.flatMap { $0.1.map(\.resource) }, on: host))
        var context = PlanContext()
        var all: [Plan.Step] = []
        var failures: [Failure] = []
        for (index, items) in stages {
            let part = Planner.steps(
                for: items,
                observed: Array(observed.prefix(items.count)),
                host: host,
                stage: index,
                context: context
            )
            observed = observed.dropFirst(items.count)
            context = part.context
            all += part.steps
            failures += part.failures
        }
        return (all, failures)
    }
}

/// Plans the cluster-wide steps.
extension Survey {
    private struct Outlook: Sendable {
        var system: SystemName
        var decide: @Sendable ([Plan.Step]) -> ClusterStepPlan
    }

    /// Adds the cluster steps. Routes keep their guards if a stack is skipped, because its old version goes on running.
    private static func add(_ outlooks: [Outlook], to plan: inout Plan, skipsStacks: Bool) {
        var keepsGuards = skipsStacks
        for outlook in outlooks {
            let planned = outlook.decide(plan.steps)
            if planned.isBlocked, outlook.system == StacksSystem.name { keepsGuards = true }
            plan.add(planned, of: outlook.system)
        }
        if keepsGuards { plan.steps.removeAll { $0.resource.name == GuardRemovalStep.actionID } }
        plan.steps.sort { $0.stage < $1.stage }
    }

    /// Observes the state for all cluster steps in parallel, while the hosts observe their own resources.
    private static func outlooks(_ blueprint: Blueprint, _ hosts: any HostAccess) async -> [Outlook] {
        await withTaskGroup(of: (Int, Outlook).self) { group in
            for case (let index, .step(let system, let step)) in blueprint.stages.enumerated() {
                group.addTask {
                    (index, Outlook(system: system, decide: await step.outlook(hosts, system: system, stage: index)))
                }
            }
            return await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }
}

extension Plan {
    fileprivate mutating func add(_ outlook: ClusterStepPlan, of system: SystemName) {
        steps += outlook.steps
        unseen += outlook.failures
        obstacles += outlook.obstacles
        warnings = (warnings ?? []) + outlook.warnings.map(\.visible)
        if outlook.isBlocked { steps.removeAll { $0.needs == system } }
    }
}

/// The deployed stacks, as reported by one Swarm manager.
enum DeployedStacks: Sendable {
    case known([Item], [Observation])
    /// No Swarm manager listed the stacks. The failure gives the reason.
    case unknown(Failure)

    static func read(
        _ blueprint: Blueprint,
        design: Design,
        _ hosts: any HostAccess
    ) async throws -> DeployedStacks {
        let selection = design.selection
        let items = blueprint.stages.flatMap { stage -> [Item] in
            if case .estate(let items) = stage { items } else { [] }
        }
        let seen = await SwarmState.read(hosts)
        guard let manager = SwarmState.manager(among: hosts, seen: seen) else {
            let isFresh = hosts.failures.isEmpty && seen.values.allSatisfy { $0.onceRunning == .inactive }
            // If the Swarm has never been initialised, every stack is new.
            guard isFresh else { return .unknown(await whyNoManager(hosts, seen: seen)) }
            return .known(items, items.map { _ in Stack.absent })
        }
        // `trivet remove` selects a single stack that the design does not have.
        let isDeployment: Bool = selection.stack != nil && !design.stacks.isEmpty
        let mayRemove: Bool = selection.hasEstate && selection.has(StacksSystem.name) && !isDeployment
        async let listed: [Docker.Service] = mayRemove ? hosts.docker(on: manager).services() : []
        let first = try await hosts.observe(items.map(\.resource), on: manager)
        let (pinned, observed) = try await RunningImages.pinning(items, first, on: manager, hosts)
        let services: [Docker.Service]
        do { services = try await listed } catch {
            return .unknown(Failure.of(error, while: "listing the stacks").on(manager))
        }
        let departed = StacksSystem.departed(services, from: design)
        // Give the stacks that will be removed an empty observation, because their current state does not matter.
        return .known(pinned + departed, observed + departed.map { _ in Observation(json: "{}") })
    }

    /// Queries the possible managers again to get Docker's error messages. A busy host may only have timed out.
    private static func whyNoManager(_ hosts: any HostAccess, seen: [String: HostSwarm]) async -> Failure {
        let candidates = hosts.reachable.filter { seen[$0]?.mayManage ?? true }
        let answers = await hosts.each(candidates) { try await hosts.docker(on: $0, within: 20).nodes() }
        let late = answers.byHost.keys.sorted().map { "\($0): Docker responded only on the second attempt" }
        let refusals = answers.failures.map { "\($0.host ?? ""): \(Failure.tail($0.words ?? $0.what, lines: 1))" }
        return Failure(
            .unreachable,
            "no Swarm manager with a quorum can be reached, so the stacks were not checked",
            words: (refusals + late).joined(separator: "\n"),
            next: hosts.failures.isEmpty
                ? "check the hosts' load and `journalctl -u docker`, then run the same command again"
                : "bring the hosts back, then run the same command again"
        )
    }
}

extension Survey {
    private static func addStacks(
        _ stacks: DeployedStacks,
        in design: Design,
        to plan: inout Plan,
        _ blueprint: inout Blueprint,
        _ hosts: any HostAccess
    ) async {
        let place = blueprint.stages.firstIndex { if case .estate = $0 { true } else { false } }
        guard let place, case .estate(let planned) = blueprint.stages[place] else { return }
        guard case .known(let items, let observed) = stacks else {
            if case .unknown(let failure) = stacks, !planned.isEmpty { plan.unseen.append(failure) }
            return
        }
        blueprint.stages[place] = .estate(items)
        let outcome = Planner.steps(for: items, observed: observed, host: nil, stage: place)
        let deployed = Set(outcome.steps.filter { $0.change.action != .remove }.map(\.resource.name))
        let refusals = deployed.isEmpty ? [] : await SpaceCheck.refusals(hosts)
        var lacking: [String: Failure] = [:]
        if !deployed.isEmpty {
            lacking = await ExternalCheck.refusals(design.stacks, hosts).merging(
                PlacementCheck.refusals(in: design, hosts)
            ) { first, _ in first }
            .filter { deployed.contains($0.key) }
        }
        let removed: [ResourceID: String] = items.reduce(into: [:]) { names, item in
            if case .retired(let retired) = item.resource { names[item.resource.id] = retired.target.name }
        }
        let held = StackDataCheck.heldStacks(items.map(\.resource.id.name), observed)
        let data = await StackDataCheck.run(on: deployed.union(removed.values).union(held), in: design, hosts)
        lacking.merge(data.refusals) { _, swap in swap }
        let local = await LocalVolumeCheck.warnings(for: design.stacks.filter { deployed.contains($0.name) }, hosts)
        let security = SecurityOptionCheck(items, observed, in: design)
        lacking.merge(security.refusals) { first, _ in first }
        let new = Set(outcome.steps.filter { $0.change.action == .create }.map(\.resource.name))
        let twins: [Failure] = await TwinCheck.refusals(ofNew: new, in: design, hosts)
        plan.obstacles += security.obstacles + data.obstacles + twins
        let ofFiles: [String] = security.warnings + deployed.sorted().flatMap { design.stackWarnings[$0] ?? [] }
        plan.warnings = (Stack.warnings(in: observed) + data.warnings + local + ofFiles).map(\.visible)
        plan.steps += SpaceCheck.permitted(StackOrder.sorted(outcome.steps, of: design.stacks), refusals).filter {
            lacking[removed[$0.resource] ?? $0.resource.name] == nil
        }
        plan.unseen += outcome.failures + refusals + lacking.sorted { $0.key < $1.key }.map(\.value)
    }
}
