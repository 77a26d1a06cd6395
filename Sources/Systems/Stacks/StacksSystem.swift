import Escaping
package import Estate
package import Planning

/// Deploys the estate's stacks through one Swarm manager.
package enum StacksSystem: System {
    package static let name = SystemName("stacks")

    package static func resources(for host: Host, in design: Design) -> [Resource] { [] }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? { VolumeSeeding(design) }

    /// Returns the deployment, between the steps that add and remove the guards of its routes.
    package static func stages(in design: Design) -> [Blueprint.Stage] {
        let rules = RouteRulesStep(design)
        return [
            .step(system: name, rules), .estate(items(in: design)), .step(system: name, GuardRemovalStep(rules: rules)),
        ]
    }

    package static func items(in design: Design) -> [Item] {
        let rules = RouteRulesStep(design)
        return design.stacks.map { stack in
            var stack = stack
            stack.logins = design.logins
            stack.ownRegistry = design.estate.registry?.server
            stack.networkMTU = SwarmSystem.mtuOfStackNetworks(in: design)
            for (index, service) in stack.services.enumerated() {
                stack.services[index].isFollowed = isFollowed(service.image, in: design)
            }
            let isSeeded = stack.volumes.contains { $0.seed != nil }
            let hasRules: Bool = design.estate.stack(named: stack.name).map { rules.isNeeded(by: $0) } ?? false
            return Item(name, .stack(stack), needs: isSeeded || hasRules ? name : nil)
        }
    }

    /// Whether the plan resolves an image's tag again. Every plan does so for the operator's own images: those in the
    /// estate's registry or in one with a login. On Docker Hub, or if the login lists namespaces, only images in
    /// its namespaces count.
    private static func isFollowed(_ image: String, in design: Design) -> Bool {
        let server = ImageReference.server(of: image)
        if design.isSingleStack || server == design.estate.registry?.server { return true }
        guard let login = design.estate.registries.first(where: { $0.server == server }) else { return false }
        let coversRegistry = server != ImageReference.hub && login.namespaces == nil
        return coversRegistry || login.owns(image)
    }

    /// Lists the stack of each service that carries the estate's label.
    package static func deployed(estate: String) -> Command {
        let format = "{{index .Spec.Labels \"\(Labels.stack)\"}} {{index .Spec.Labels \"\(Labels.estate)\"}}"
        return Command(
            "sh",
            ["-c", "docker service ls -q | xargs -r docker service inspect --format \(Quote.shell(format))"]
        )
    }

    /// Returns removal items for the deployed stacks that have the estate's label but are no longer in the estate file.
    package static func departed(_ listed: CommandResult, from design: Design) -> [Item] {
        let labelled = listed.lines.map { $0.split(separator: " ").map(String.init) }
            .filter { $0.count == 2 && $0[1] == design.estate.name }.map { $0[0] }
        return Set(labelled).subtracting(design.stacks.map(\.name)).sorted().map { stack in
            let target = ResourceID(kind: Stack.kind, name: stack)
            let caution = "its containers stop; its volumes stay"
            return Item(name, .retired(Retired(target, caution: caution)))
        }
    }
}
