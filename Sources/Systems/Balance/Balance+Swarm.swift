package import EngineTypes
import Estate

extension Balance.Service {
    /// Describes a Swarm service for rebalancing: where its tasks run, where they may run, and the memory they use.
    ///
    /// - Parameters:
    ///   - nodes: the nodes that can run tasks.
    ///   - containers: the service's running containers.
    ///   - peak: the peak memory of all the service's tasks together during the last day, in bytes.
    package init(
        _ service: Docker.Service,
        among all: [Docker.Service],
        nodes: [Docker.Node],
        containers: [ContainerStatus],
        peak: Int,
        volumes: VolumeConfig?
    ) {
        let task = service.spec.taskTemplate
        let fitting = nodes.filter(service.isAllowed)
        self.init(name: service.spec.name, hosts: containers.map(\.host).sorted(), allowed: Set(fitting.map(\.name)))
        let reserved = Int(task?.resources?["Reservations"]["MemoryBytes"].integer ?? 0)
        memory = min(1 << 44, max(reserved, peak / max(1, hosts.count), containers.compactMap(\.memory).max() ?? 0))
        if let most = task?.placement?.mostPerHost, most > 0 { mostPerHost = most }
        ports = Set((service.endpoint?.ports ?? []).filter { $0.mode == "host" }.compactMap(\.published))
        isGlobal = service.spec.mode?.replicated == nil
        startsFirst = service.spec.update?.order == "start-first"
        isReplaceable =
            containers.allSatisfy { $0.health != nil } && ports.isEmpty
            && (hosts.count > 1 || service.spec.labels?[Labels.routes] != nil)
        usesSlot = Self.usesSlotTemplate(service)
        if service.spec.labels?[Labels.routes] != nil { sites = 1 }
        let mountHindrances = service.mounts.filter { $0.kind != "tmpfs" && $0.source != "/etc/localtime" }.compactMap {
            mount in
            mountHindrance(mount.source ?? "its volume", of: service, among: all, volumes: volumes)
        }
        hindrance = mountHindrances.last ?? taskHindrance(of: service, containers: containers)
    }

    private static func usesSlotTemplate(_ service: Docker.Service) -> Bool {
        let container = service.spec.taskTemplate?.containerSpec
        let names = ([container?.hostname] + service.mounts.map(\.source)).compactMap(\.self)
        return ((container?.environment ?? []) + names).contains { $0.contains(".Task.Slot") }
    }

    private func taskHindrance(of service: Docker.Service, containers: [ContainerStatus]) -> String? {
        if service.isJob || service.spec.labels?[Labels.configuration] == nil {
            return "it is a job, or does not belong to one of the estate's stacks"
        }
        if hosts.count != service.tasks?.desired || containers.contains(where: { $0.health ?? .healthy != .healthy }) {
            return "one of its tasks is not healthy"
        }
        let hasPreferences = service.spec.taskTemplate?.placement?.preferences?.isEmpty == false
        return hasPreferences ? "its Compose file sets placement preferences" : nil
    }

    private func mountHindrance(
        _ source: String,
        of service: Docker.Service,
        among all: [Docker.Service],
        volumes: VolumeConfig?
    ) -> String? {
        guard volumes?.engine == .ceph, let volume = volumes?.volumes[source] else {
            return "\(source) is stored locally on its host"
        }
        guard volume.exclusive, !service.groupVolumes.contains(source) else { return nil }
        let hasOtherUsers = all.contains { other in
            other.id != service.id && !other.isJob && other.mounts.contains { $0.source == source }
        }
        guard hosts.count > 1 || startsFirst || hasOtherUsers else { return nil }
        return "it shares the exclusive volume \(source) with other tasks"
    }
}

extension Balance.Move {
    /// Changes a service's spec to start the move, and records in a label how to undo the change.
    package func begin(_ spec: inout JSONValue, nodes: [Docker.Node]) {
        let replicas = spec["Mode"]["Replicated"]["Replicas"].integer ?? 1
        guard way == .constraint else {
            spec["Labels"][Labels.balancing] = .string("\(replicas)")
            return spec["Mode"]["Replicated"]["Replicas"] = .integer(replicas + 1)
        }
        let id = { (name: String) in nodes.first { $0.name == name && $0.isReady }?.id ?? name }
        let constraint = JSONValue.string(replicas == 1 ? "node.id==\(id(to))" : "node.id!=\(id(from))")
        spec["Labels"][Labels.balancing] = constraint
        spec["TaskTemplate"]["Placement"]["Constraints"] = .array(
            spec["TaskTemplate"]["Placement"]["Constraints"].items + [constraint]
        )
    }

    /// Undoes the temporary change to a service's spec after a move. This restarts no tasks.
    package static func end(_ spec: inout JSONValue) {
        let note = spec["Labels"][Labels.balancing]
        spec["Labels"] = .object(spec["Labels"].members.filter { $0.key != Labels.balancing })
        if let replicas = note.text.flatMap({ Int32($0) }).map(Int64.init) {
            // Remove the move's extra replica only if the count is unchanged, because the operator may have scaled or
            // paused the service.
            if spec["Mode"]["Replicated"]["Replicas"].integer == replicas + 1 {
                spec["Mode"]["Replicated"]["Replicas"] = .integer(replicas)
            }
        } else {
            spec["TaskTemplate"]["Placement"]["Constraints"] = .array(
                spec["TaskTemplate"]["Placement"]["Constraints"].items.filter { $0 != note }
            )
        }
    }
}
