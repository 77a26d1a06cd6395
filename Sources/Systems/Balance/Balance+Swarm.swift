package import EngineTypes
internal import Estate

extension Balance.Service {
    /// - Parameters:
    ///   - nodes: the usable ones.
    ///   - containers: its own that run.
    ///   - peak: the most bytes that all its tasks had within a day.
    package init(
        _ service: Docker.Service,
        among all: [Docker.Service],
        nodes: [Docker.Node],
        containers: [ContainerStatus],
        peak: Int,
        volumes: VolumeConfig?
    ) {
        let task = service.spec.taskTemplate
        let constraints = (task?.placement?.constraints ?? []).compactMap(Constraint.init)
        let fitting = nodes.filter { node in
            constraints.allSatisfy {
                $0.isMet(
                    hostname: node.name,
                    role: node.spec?.role?.name,
                    id: node.id,
                    labels: node.spec?.labels ?? [:]
                )
            }
        }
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
        let texts =
            (task?.containerSpec?.environment ?? [])
            + ([task?.containerSpec?.hostname] + service.mounts.map(\.source)).compactMap(\.self)
        usesSlot = texts.contains { $0.contains(".Task.Slot") }
        if service.isJob || service.spec.labels?[Labels.configuration] == nil {
            hindrance = "it is a job, or not of the estate's stacks"
        } else if hosts.count != service.tasks?.desired
            || containers.contains(where: { $0.health ?? .healthy != .healthy })
        {
            hindrance = "a task of it is not healthy"
        } else if task?.placement?.preferences?.isEmpty == false {
            hindrance = "its Compose file says how it is spread"
        }
        for mount in service.mounts where mount.kind != "tmpfs" && mount.source != "/etc/localtime" {
            let source = mount.source ?? "its volume"
            guard volumes?.engine == .ceph, let volume = volumes?.volumes[source] else {
                hindrance = "\(source) lies on its host"
                continue
            }
            guard volume.exclusive else { continue }
            if hosts.count > 1 || startsFirst
                || all.contains(where: {
                    $0.id != service.id && !$0.isJob && $0.mounts.contains { $0.source == source }
                })
            {
                hindrance = "it shares the exclusive volume \(source) with other tasks"
            }
        }
    }
}

extension Balance.Move {
    /// Changes a service's spec for the move, and notes in it how to take that back.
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

    /// No task restarts for it.
    package static func end(_ spec: inout JSONValue) {
        let note = spec["Labels"][Labels.balancing]
        spec["Labels"] = .object(spec["Labels"].members.filter { $0.key != Labels.balancing })
        if let replicas = note.text.flatMap({ Int32($0) }).map(Int64.init) {
            // Somebody may have scaled or paused it meanwhile.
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
