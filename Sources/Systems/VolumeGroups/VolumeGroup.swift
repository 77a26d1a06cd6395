package import EngineTypes
import Estate

/// Services that share exclusive volumes, and therefore run on one host.
package struct VolumeGroup: Sendable {
    /// The group's services, sorted by name.
    package private(set) var services: [Docker.Service]
    /// The group's exclusive volumes, sorted by name. Placement constraints tie the services to the node labelled with
    /// them.
    package let volumes: [String]

    package static func all(among services: [Docker.Service]) -> [VolumeGroup] {
        VolumeLabel.groups(of: services.sorted { $0.spec.name < $1.spec.name }, volumes: \.groupVolumes).map {
            VolumeGroup(services: $0, volumes: Set($0.flatMap(\.groupVolumes)).sorted())
        }
    }

    package static func containing(_ service: String, among services: [Docker.Service]) -> VolumeGroup? {
        all(among: services).first { group in group.services.contains { $0.spec.name == service } }
    }

    /// The group's long-running services, or its jobs if it has only jobs so far.
    package var members: [Docker.Service] {
        let lasting = services.filter { $0.spec.labels?[Labels.run] == nil }
        return lasting.isEmpty ? services : lasting
    }

    /// The members' names, for messages.
    package var title: String { members.map(\.spec.name).joined(separator: ", ") }

    /// Applies the most recently deployed member's constraints to all members if no node satisfies them all. Old and
    /// new constraints can conflict because a stack with jobs is deployed in stages.
    func resolvingConflicts(among nodes: [Docker.Node]) -> VolumeGroup {
        let isSatisfiable = nodes.contains { node in members.allSatisfy { $0.isAllowed(on: node) } }
        guard !isSatisfiable, let newest = members.max(by: { $0.updated ?? "" < $1.updated ?? "" }) else { return self }
        var resolved = self
        for index in services.indices {
            resolved.services[index].spec.taskTemplate?.placement = newest.spec.taskTemplate?.placement
        }
        return resolved
    }

    /// The reason why the group cannot move, if a member's restart policy would keep Swarm from starting it again.
    var obstacleToMoving: String? {
        members.first { $0.spec.taskTemplate?.restart?.condition == "none" && ($0.tasks?.running ?? 0) > 0 }.map {
            "\($0.spec.name) has `restart: \"no\"` and would not start again"
        }
    }

    func contains(_ task: Docker.Task) -> Bool { services.contains { $0.id == task.service } }

    func has(_ label: VolumeLabel, on node: Docker.Node) -> Bool {
        volumes.contains { node.spec?.labels?[VolumeLabel.key(of: $0)] == label.rawValue }
    }

    /// Whether Swarm would leave the group's tasks running on this node.
    func mayStay(on node: Docker.Node) -> Bool {
        node.status?.state != .down && !node.isDrained && members.allSatisfy { $0.isAllowed(on: node) }
    }

    /// Whether Swarm would start the group's tasks on this node.
    func mayStart(on node: Docker.Node) -> Bool {
        node.isReady && node.chosenAvailability == .active && mayStay(on: node)
    }
}

extension Docker.Service {
    private var constraints: [Constraint] {
        (spec.taskTemplate?.placement?.constraints ?? []).compactMap(Constraint.init)
    }

    /// The volumes that tie this service to a ``VolumeGroup``.
    package var groupVolumes: Set<String> { Set(constraints.compactMap(\.volume)) }

    /// Whether the node meets the service's constraints, apart from the volume labels that move with its group.
    package func isAllowed(on node: Docker.Node) -> Bool {
        constraints.filter { $0.volume == nil }.allSatisfy {
            let labels = node.spec?.labels ?? [:]
            return $0.isMet(hostname: node.hostname.text, role: node.spec?.role?.name, id: node.id, labels: labels)
        }
    }
}
