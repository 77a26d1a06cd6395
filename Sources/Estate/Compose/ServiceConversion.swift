/// One service on its way from Compose's form to Swarm's.
package final class ServiceConversion {
    package let name: String
    let cursor: Cursor
    package let parts: StackParts
    package let stack: StackConversion
    /// Routes that lead here.
    package let routes: [Route]
    /// Where it gives its own numbers.
    let metrics: ServiceMetrics?
    private let entry: MappingCursor.Entry

    package var output = YAMLValue.mapping([])
    package var deploy = YAMLValue.mapping([])
    package var mounts: [YAMLValue] = []
    /// The configs that stand for mounts of single files.
    var fileMounts: [YAMLValue] = []
    package var ports: [ServicePort] = []
    package var usedNetworks: Set<String> = []
    var usedVolumes: Set<String> = []
    package var undeclaredVolumes: [String] = []
    var volumeUses: [VolumeUse] = []
    var usedConfigs: Set<String> = []
    var usedSecrets: Set<String> = []
    /// Two copies of the service at once would write to the same place.
    var sharesData = false

    init(entry: MappingCursor.Entry, parts: StackParts, stack: StackConversion) {
        name = entry.key
        cursor = entry.value
        self.entry = entry
        self.parts = parts
        self.stack = stack
        routes = stack.spec.routes.filter { $0.service == entry.key }
        metrics = stack.spec.metrics.first { $0.service == entry.key }
    }

    package var image: String { output["image"]?.text ?? "" }
    package var published: [ServicePort] { ports.filter { $0.published != 0 } }
    /// Nil for a service that runs once on every host.
    package var replicas: Int? {
        deploy["mode"]?.text?.hasPrefix("global") == true ? nil : deploy["replicas"]?.text.flatMap { Int($0) } ?? 1
    }

    /// False for a service that is not deployed.
    func convert() -> Bool {
        if !Names.isService(name, in: stack.spec.name) {
            let remedy = "use letters, digits, `-` and `_` inside; at most 63 together with the stack's name"
            entry.name.fault("`\(name)` cannot name a service", remedy)
        }
        guard let mapping = cursor.mapping("`\(name): { image: … }`") else { return false }
        guard isDeployed(mapping) else { return false }
        refuseUnknown(mapping)
        for entry in mapping.given {
            if let shape = ServiceKeys.kept[entry.key] { output[entry.key] = entry.value.value(shape) }
        }
        checkImage(mapping)
        invocation(mapping)
        environment(mapping)
        health(mapping["healthcheck"])
        hosts(mapping["extra_hosts"])
        networks(mapping)
        output["configs"] = attached(mapping["configs"], kind: .config)
        volumes(mapping)
        output["secrets"] = attached(mapping["secrets"], kind: .secret)
        deployment(mapping)
        ports(mapping["ports"])
        noteForeignRoutes(mapping)
        noteDeniedMounts(mapping["cap_add"])
        addOwnPorts()
        finish()
        return true
    }

    private func isDeployed(_ mapping: MappingCursor) -> Bool {
        guard let profiles = mapping["profiles"], case .list(let items) = profiles.node.content, !items.isEmpty else {
            return true
        }
        let asked = (stack.environment["COMPOSE_PROFILES"] ?? "").split(separator: ",").map { $0.filter { $0 != " " } }
        guard !asked.contains("*"), !items.contains(where: { asked.contains($0.text ?? "") }) else { return true }
        let remedy = "`env: { COMPOSE_PROFILES: \(items[0].text ?? "…") }` in the estate file asks for it"
        profiles.note("`\(name)` is left out: Compose starts it only when its profile is asked for; \(remedy)")
        return false
    }

    private func refuseUnknown(_ mapping: MappingCursor) {
        for entry in mapping.given where !stack.faults.budget.isExhausted {
            let key = entry.key
            if let reason = ServiceKeys.ignored[key] {
                entry.name.note("ignored: \(reason)")
            } else if let remedy = ServiceKeys.refused[key] {
                guard !entry.value.asksForNothing else { continue }
                entry.name.fault("Swarm cannot honour `\(key)`", remedy)
            } else if Self.isOfDeploy(key) {
                entry.name.fault("`\(key)` stands below `deploy`", "write `deploy: { \(key): … }`")
            } else if !ServiceKeys.known.contains(key) {
                entry.name.fault("unknown key `\(key)`", Spelling.remedy(for: key, among: ServiceKeys.known))
            }
        }
    }

    private func checkImage(_ mapping: MappingCursor) {
        let build = mapping.entries.first { $0.key == "build" }
        // The service that it extends, which was not found, may have the image.
        guard mapping["extends"] == nil else { return }
        guard let cursor = mapping["image"] else {
            guard let build else { return entry.name.fault("the service has no image", "write `image: name:tag`") }
            return build.name.fault("a cluster cannot build images", remedy(for: build.value))
        }
        if let build {
            let next = command(for: build.value).map { "; `\($0)` brings a new one there" } ?? ""
            build.name.note("ignored: the image `\(image)` is used as it is in its registry\(next)")
        }
        if let trouble = ImageReference.trouble(with: image, in: stack.estate) {
            cursor.fault(trouble.problem, trouble.remedy)
        }
    }

    private func health(_ cursor: Cursor?) {
        let shapes: [String: Shape] = [
            "test": .words, "interval": .duration, "timeout": .duration, "start_period": .duration,
            "start_interval": .duration,
            "retries": .count, "disable": .flag,
        ]
        guard let cursor, var health = cursor.value(.object(shapes)) else { return }
        // Whoever waits for a task that starts, waits for its first check.
        if health["start_interval"] == nil, health["start_period"] != nil {
            health["start_interval"] = .text("500ms")
        }
        let kinds = ["NONE", "CMD", "CMD-SHELL"]
        if let first = health["test"]?.items.first?.text, !kinds.contains(first) {
            cursor.mappingValue("test")?.fault(
                "a list begins with `CMD`, `CMD-SHELL` or `NONE`",
                "write `test: [CMD, \(first), …]`"
            )
        }
        output["healthcheck"] = health
    }

    /// Seconds that a health check has to answer at least.
    private static let patience = 10.0

    /// Docker counts a check that has not answered in time like one that says no, and ends the container after the last try. On a machine
    /// without a processor to spare that would end what is well. A "no" counts at once all the same.
    func settleHealth() {
        guard let seconds = output["healthcheck"]?["timeout"]?.text.flatMap(Durations.seconds), seconds > 0,
            seconds < Self.patience
        else { return }
        output["healthcheck"]?["timeout"] = .text("\(Int(Self.patience))s")
    }

    private func hosts(_ cursor: Cursor?) {
        guard let cursor else { return }
        var lines: [String] = []
        if cursor.isList {
            for item in cursor.list("a list of `name:address`") ?? [] {
                guard let text = item.text("`name:address`") else { continue }
                guard let cut = text.firstIndex(where: { $0 == ":" || $0 == "=" }) else {
                    item.fault("`\(text)` is no `name:address`", "write `name:10.0.0.9`")
                    continue
                }
                var address = text[text.index(after: cut)...]
                if address.first == "[", address.last == "]" { address = address.dropFirst().dropLast() }
                lines.append("\(text[..<cut]):\(address)")
            }
        } else {
            for entry in cursor.mapping("a mapping `name: address`")?.given ?? [] {
                if let address = entry.value.text("an address") { lines.append("\(entry.key):\(address)") }
            }
        }
        for (index, line) in lines.enumerated() where line.hasSuffix(":host-gateway") {
            lines[index] = line.dropLast("host-gateway".count) + stack.estate.network.service
            cursor.note(
                "made `\(lines[index])`: containers reach the database and the edge of their host there, and no other port"
            )
        }
        output["extra_hosts"] = .list(lines.map(YAMLValue.text).unique)
    }

    private func finish() {
        if !mounts.isEmpty { output["volumes"] = .list(mounts.unique) }
        if !fileMounts.isEmpty { output["configs"] = .list((output["configs"]?.items ?? []) + fileMounts) }
        if !ports.isEmpty { output["ports"] = .list(ports.map(\.rendered).unique) }
        output["deploy"] = deploy
    }
}

extension Cursor {
    /// `false`, `[]` or `{}`.
    fileprivate var asksForNothing: Bool {
        switch node.content {
        case .scalar(let text, _): text == "false" || text.isEmpty
        case .list(let items): items.isEmpty
        case .mapping(let entries): entries.isEmpty
        }
    }
}
