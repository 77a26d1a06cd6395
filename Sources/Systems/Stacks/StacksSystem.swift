package import EngineTypes
package import Estate
package import Planning

/// Deploys the estate's stacks through one Swarm manager.
package enum StacksSystem: System {
    package static let name = SystemName("stacks")

    package static func resources(for host: Host, in design: Design) -> [Resource] { [] }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? { VolumeSeeding(design) }

    /// Returns the stage that builds images at this time of an apply, or none if no stack has a build.
    package static func buildStages(_ timing: BuildStep.Timing, in design: Design) -> [Blueprint.Stage] {
        BuildStep(design, timing).map { [.step(system: name, $0)] } ?? []
    }

    /// Returns the deployment, between the steps that add and remove the guards of its routes.
    package static func stages(in design: Design) -> [Blueprint.Stage] {
        let rules = RouteRulesStep(design)
        return buildStages(.beforeDeployment, in: design) + [
            .step(system: name, rules), .estate(items(in: design)), .step(system: name, GuardRemovalStep(rules: rules)),
        ]
    }

    package static func items(in design: Design) -> [Item] {
        let rules = RouteRulesStep(design)
        return design.stacks.map { stack in
            var stack = stack
            stack.hasVolumesPerHost = design.estate.hasVolumesPerHost ? true : nil
            stack.hasUnseenHosts = design.estate.hosts.contains { design.facts[$0.name] == nil } ? true : nil
            stack.logins = design.logins
            stack.ownRegistry = design.estate.registry?.server
            stack.networkMTU = SwarmSystem.mtuOfStackNetworks(in: design)
            for (index, service) in stack.services.enumerated() {
                let isOwn = design.estate.owns(image: service.image)
                stack.services[index].isFollowed = isOwn || service.pullsAlways == true
            }
            stack.usesDatabases = stack.databases(in: design.estate).isEmpty ? nil : true
            let isSeeded = stack.ownAndBorrowedVolumes.contains { $0.seed != nil }
            let hasRules: Bool = design.estate.stack(named: stack.name).map { rules.isNeeded(by: $0) } ?? false
            let isBuilt = stack.builds != nil
            stack.builds = nil
            let isPinned = stack.services.contains { $0.pinnedHosts != nil }
            return Item(name, .stack(stack), needs: isSeeded || hasRules || isBuilt || isPinned ? name : nil)
        }
    }

    /// Returns removal items for the deployed stacks that have the estate's label but are no longer in the estate file.
    package static func departed(_ services: [Docker.Service], from design: Design) -> [Item] {
        let own = services.filter { $0.spec.labels?[Labels.estate] == design.estate.name }
        let all: [String] = own.compactMap { $0.spec.labels?[Labels.stack] }
        let labelled: [String] = all.filter { design.selection.stack == nil || design.selection.stack == $0 }
        return Set(labelled).subtracting(design.stacks.map(\.name)).sorted().map { stack in
            let target = ResourceID(kind: Stack.kind, name: stack)
            let caution = "its containers stop; its volumes stay"
            return Item(name, .retired(Retired(target, caution: caution)))
        }
    }
}
