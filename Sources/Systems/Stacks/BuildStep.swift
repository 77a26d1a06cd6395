import Estate
package import Planning

/// Builds the stacks' images that the estate's registry lacks.
///
/// A plan has this step twice. It normally runs before all others, so that a failed build changes nothing. If the
/// registry does not respond yet, it runs just before the deployment instead.
package struct BuildStep: ClusterStep {
    package enum Timing: Sendable { case first, beforeDeployment }

    package struct Action: ClusterAction {
        var build: ServiceBuild
        var isCertain: Bool

        package var host: String? { nil }
        package var changesCluster: Bool { false }
        package var id: String { "build \(ImageReference.short(build.image))" }
        package var change: Change {
            Change(.create, "\(id) from \(build.contextName)" + (isCertain ? "" : ", unless the registry has it"))
        }
    }

    private let design: Design
    private let registry: OwnRegistry
    private let builds: [ServiceBuild]
    private let timing: Timing

    package var subject: String { "the stacks' images" }
    package var hint: String { "check the registry with `trivet status`, then run the same command again" }
    package var isPrerequisite: Bool { timing == .first }
    package var runsWithoutPlannedActions: Bool { false }

    /// Returns nil if no stack has a build.
    package init?(_ design: Design, _ timing: Timing) {
        builds = design.stacks.flatMap { $0.builds ?? [] }
        guard !builds.isEmpty, let registry = design.estate.registry else { return nil }
        self.design = design
        self.registry = registry
        self.timing = timing
    }

    /// Returns the images that the registry lacks, or nil if it does not respond.
    package func observe(_ hosts: any HostAccess) async -> [String]? {
        for host in hosts.reachable.prefix(2) {
            let missing = try? await RegistryListing.missing(among: builds.map(\.image), in: registry) {
                try await hosts.run($0, on: host)
            }
            if let missing { return missing }
        }
        return nil
    }

    /// Leaves the builds to the plan's other instance of this step if that one is in charge.
    package func expecting(_ steps: [Plan.Step], in missing: [String]?) -> [String]? {
        let inCharge: Timing = missing == nil ? .beforeDeployment : .first
        return inCharge == timing ? missing : []
    }

    package func decide(_ missing: [String]?) -> Decision<Action> {
        let needed = builds.filter { missing?.contains($0.image) ?? true }
        var decision = Decision(needed.map { Action(build: $0, isCertain: missing != nil) })
        decision.obstacles = needed.compactMap(\.problem).map { Failure(.invalid, $0.what, next: $0.next) }
        return decision
    }

    package func perform(_ action: Action, _ state: [String]?, _ work: StepContext) async throws {
        try await design.services.buildImage?(action.build, work)
    }
}
