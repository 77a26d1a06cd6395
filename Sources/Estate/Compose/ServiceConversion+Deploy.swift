extension ServiceConversion {
    private static let update: Shape = .object([
        "parallelism": .count, "delay": .duration, "failure_action": .oneOf(["continue", "pause", "rollback"]),
        "monitor": .duration, "max_failure_ratio": .number, "order": .oneOf(["start-first", "stop-first"]),
    ])
    private static let rollback: Shape = .object([
        "parallelism": .count, "delay": .duration, "failure_action": .oneOf(["continue", "pause"]),
        "monitor": .duration, "max_failure_ratio": .number, "order": .oneOf(["start-first", "stop-first"]),
    ])
    private static let shapes: [String: Shape] = [
        "labels": .labels, "replicas": .count, "update_config": update, "rollback_config": rollback,
        "mode": .oneOf(["replicated", "global", "replicated-job", "global-job"]),
        "endpoint_mode": .oneOf(["vip", "dnsrr"]),
        "resources": .object([
            "limits": .object(["cpus": .numberText, "memory": .size, "pids": .count]),
            "reservations": .object([
                "cpus": .numberText, "memory": .size,
                "generic_resources": .list(
                    .object(["discrete_resource_spec": .object(["kind": .text, "value": .integer])])
                ), "devices": .refused("Swarm cannot honour `devices`", ServiceKeys.devices),
            ]),
        ]),
        "restart_policy": .object([
            "condition": .oneOf(["none", "on-failure", "any", "no", "always", "unless-stopped"]), "delay": .duration,
            "max_attempts": .count,
            "window": .duration,
        ]),
        "placement": .object([
            "constraints": .list(.text), "preferences": .list(.object(["spread": .text])),
            "max_replicas_per_node": .count,
        ]),
    ]

    /// Of those that people write beside `image` instead.
    static func isOfDeploy(_ key: String) -> Bool { shapes[key] != nil && !ServiceKeys.known.contains(key) }

    func deployment(_ mapping: MappingCursor) {
        deploy = mapping["deploy"]?.value(.object(Self.shapes)) ?? .mapping([])
        constraints(mapping["deploy"]?.mappingValue("placement")?.mappingValue("constraints"))
        if deploy["endpoint_mode"]?.text == "vip" {
            mapping["deploy"]?.mappingValue("endpoint_mode")?.note(
                "made `dnsrr`: Trivet's services do without Swarm's virtual addresses"
            )
        }
        deploy["endpoint_mode"] = .text("dnsrr")
        if let scale = mapping["scale"] {
            if deploy["replicas"] == nil { deploy["replicas"] = scale.value(.count) }
            scale.note("made `deploy.replicas`")
        }
        limits(mapping)
        restart(mapping["restart"])
        if replicas == nil, deploy["replicas"] != nil {
            mapping["deploy"]?.mappingValue("replicas")?.note("ignored: a global service runs once on every host")
            deploy["replicas"] = nil
        }
    }

    /// Swarm waits without a word until there is a host that meets them.
    private func constraints(_ cursor: Cursor?) {
        guard let cursor, cursor.isList else { return }
        let hosts = stack.estate.hosts
        for item in cursor.list("a list") ?? [] {
            guard let text = item.node.text else { continue }
            guard let constraint = Constraint(text) else {
                item.fault(
                    "`\(text)` is no constraint",
                    "write `node.labels.disk == ssd`, or `!=`, without quotes around the value"
                )
                continue
            }
            // The plan knows labels that were given by hand too.
            if !hosts.contains(where: { constraint.isMet(hostname: $0.name, labels: $0.labels) }) {
                item.note("no host of the estate meets it; \(constraint.remedy(hosts: hosts.map(\.name)))")
            }
        }
    }

    /// A key of a service that corresponds to `deploy.resources.PART.NAME`.
    private struct LegacyLimit {
        var key: String
        var shape: Shape
        var part: String
        var name: String
    }

    /// Compose's older keys for what stands under `deploy.resources` today.
    private func limits(_ mapping: MappingCursor) {
        let keys: [LegacyLimit] = [
            LegacyLimit(key: "cpus", shape: .numberText, part: "limits", name: "cpus"),
            LegacyLimit(key: "mem_limit", shape: .size, part: "limits", name: "memory"),
            LegacyLimit(key: "mem_reservation", shape: .size, part: "reservations", name: "memory"),
            LegacyLimit(key: "pids_limit", shape: .count, part: "limits", name: "pids"),
        ]
        for limit in keys {
            guard let cursor = mapping[limit.key], let value = cursor.value(limit.shape) else { continue }
            var resources = deploy["resources"] ?? .mapping([])
            var group = resources[limit.part] ?? .mapping([])
            group.setDefault(limit.name, value)
            resources[limit.part] = group
            deploy["resources"] = resources
            cursor.note("made `deploy.resources.\(limit.part).\(limit.name)`")
        }
    }

    private func restart(_ cursor: Cursor?) {
        let conditions = [
            "always": "any", "unless-stopped": "any", "on-failure": "on-failure", "no": "none", "false": "none",
        ]
        // Compose takes these words there too.
        if let condition = deploy["restart_policy"]?["condition"]?.text.flatMap({ conditions[$0] }) {
            deploy["restart_policy"]?["condition"] = .text(condition)
        }
        guard let cursor, let text = cursor.text("`always`, `unless-stopped`, `on-failure` or `\"no\"`") else { return }
        let parts = text.split(separator: ":").map(String.init)
        guard let condition = parts.first.flatMap({ conditions[$0] }) else {
            return cursor.fault(
                "`\(text)` is not known here",
                "write `always`, `unless-stopped`, `on-failure` or `\"no\"`"
            )
        }
        guard deploy["restart_policy"]?["condition"] == nil else {
            return cursor.note("ignored: `deploy.restart_policy` says otherwise")
        }
        var policy = deploy["restart_policy"] ?? .mapping([])
        policy["condition"] = .text(condition)
        if parts.count == 2, let attempts = Int(parts[1]) {
            policy.setDefault("max_attempts", .number(String(attempts)))
        }
        deploy["restart_policy"] = policy
        cursor.note("made `deploy.restart_policy.condition: \(condition)`")
    }

    /// What the file does not say, once ports and volumes are known.
    func settleUpdates() {
        guard !isJob else { return settleJob() }
        let chosen = deploy["update_config"]?["order"]?.text
        let order = chosen ?? (stopFirst == nil ? "start-first" : "stop-first")
        if let reason = stopFirst, chosen == nil { cursor.note("updated with `order: stop-first`: \(reason)") }
        if chosen == "start-first", !published.isEmpty {
            cursor.note(
                "`order: start-first` needs a host that is free of the service: its fixed port can be had once a host"
            )
        }
        var update = deploy["update_config"] ?? .mapping([])
        update.setDefault("parallelism", .number("1"))
        update.setDefault("order", .text(order))
        update.setDefault("failure_action", .text("rollback"))
        update.setDefault("monitor", .text("15s"))
        deploy["update_config"] = update
        var rollback = deploy["rollback_config"] ?? .mapping([])
        rollback.setDefault("order", .text(order))
        // Swarm's own choice is to stop at the first task that fails, as when a host is lost meanwhile: half of the service would
        // stay with the version that is no good until somebody comes.
        rollback.setDefault("failure_action", .text("continue"))
        deploy["rollback_config"] = rollback
        settleRestarts()
    }

    /// Swarm waits its delay also before it starts a dead host's task elsewhere, and its default of 5 s is an outage.
    /// Price: a program that crashes at once is restarted about once a second.
    private func settleRestarts() {
        var restart = deploy["restart_policy"] ?? .mapping([])
        guard restart["condition"]?.text != "none" else { return }
        restart.setDefault("delay", .text("500ms"))
        deploy["restart_policy"] = restart
    }

    /// What shortens a failover. After a false alarm the old task runs beside the new one for some seconds, so only a service that may
    /// run twice, or writes behind the fence alone, leaves a host that is marked as lost.
    ///
    /// - Returns: whether it does.
    func settleFailover() -> Bool {
        let restart = deploy["restart_policy"]
        guard stack.estate.hosts.count > 2, !isJob, replicas != nil, restart?["condition"]?.text != "none",
            restart?["max_attempts"] == nil
        else { return false }
        let written = (output["volumes"]?.items ?? []).filter { $0["read_only"] == nil && $0["type"]?.text != "tmpfs" }
            .map { stack.estate.storage.engine == .ceph ? parts.volumes.own[$0["source"]?.text ?? ""] : nil }
        let isFenced = !written.isEmpty && written.allSatisfy { $0?.exclusive == true }
        guard isFenced || deploy["update_config"]?["order"]?.text == "start-first" && !written.contains(nil) else {
            return false
        }
        if cursor.node["deploy"]?["restart_policy"]?["delay"] == nil {
            deploy["restart_policy"]?["delay"] = .text("100ms")
        }
        let constraints = deploy["placement"]?["constraints"]?.items ?? []
        deploy.setDefault("placement", .mapping([]))
        deploy["placement"]?["constraints"] = .list(constraints + [.text(Labels.notLost)])
        return true
    }

    /// Why the old task must be gone before the new one starts; nil when it need not.
    private var stopFirst: String? {
        if !published.isEmpty { return "a fixed port can be had once a host" }
        if sharesData { return "two copies must not write to one volume" }
        if let use = held.first { return "`\(use.volume)` is exclusive, on one host at a time" }
        let limit = deploy["placement"]?["max_replicas_per_node"]?.text.flatMap { Int($0) } ?? 0
        guard limit > 0, let replicas, replicas >= limit * stack.estate.hosts.count else { return nil }
        return "every host already runs as many as `max_replicas_per_node` allows"
    }
}
