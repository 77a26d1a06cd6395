import Escaping

/// An editable stack file. The deploying host uses it to apply settings that depend on the live cluster before passing
/// it to Docker.
package struct StackDocument: Sendable {
    private var root: YAMLValue

    /// Parses the YAML that Trivet rendered for a stack.
    package init(_ text: String) throws {
        let events = YAMLEvents(text)
        _ = try events.next()
        root = try Self.value(events.next(), events)
    }

    /// The document as YAML. Dollar signs were already escaped when the stack was first rendered.
    package var text: String { YAMLWriter.write(root, doublingDollars: false) }

    /// The image of each service.
    package var images: [String: String] {
        (root["services"]?.entries ?? []).reduce(into: [:]) { $0[$1.key] = $1.value["image"]?.text }
    }

    package mutating func setImage(_ image: String, of service: String) {
        root["services"]?[service]?["image"] = .text(image)
    }

    package mutating func setHealthTimeout(nanoseconds: Int, of service: String) {
        root["services"]?[service]?["healthcheck"]?["timeout"]? = .text("\(nanoseconds)ns")
    }

    /// Gives the other services their ``HealthRetries``. Docker merges them into an image's own health check.
    package mutating func raiseHealthRetries(except kept: Set<String>) {
        for service in root["services"]?.entries ?? [] where !kept.contains(service.key) {
            let check: YAMLValue? = service.value["healthcheck"]
            guard check?["disable"]?.text != "true", check?["test"]?.items.first?.text != "NONE" else { continue }
            let retries = HealthRetries.raised(from: check?["retries"]?.text.flatMap { Int($0) })
            root.set(["services", service.key, "healthcheck", "retries"], to: .number("\(retries)"))
        }
    }

    package mutating func setRestartDelay(nanoseconds: Int, of service: String) {
        root["services"]?[service]?["deploy"]?["restart_policy"]?["delay"]? = .text("\(nanoseconds)ns")
    }

    /// Sets the address of ``DatabaseHost/name`` in a service's `extra_hosts`, or removes that entry.
    package mutating func setDatabaseAddress(_ address: String?, of service: String) {
        let lines: [YAMLValue] = root["services"]?[service]?["extra_hosts"]?.items ?? []
        let entry: YAMLValue? = address.map { YAMLValue.text(DatabaseHost.entry(at: $0)) }
        if let entry, lines.contains(entry) { return }
        var kept: [YAMLValue] = lines.filter { $0.text?.hasPrefix(DatabaseHost.entry(at: "")) != true }
        if let entry { kept.append(entry) }
        root["services"]?[service]?["extra_hosts"] = kept.isEmpty ? nil : YAMLValue.list(kept)
    }

    /// Scales a service to zero, and stores `replicas` in a label so that it can be resumed later.
    package mutating func pause(_ service: String, replicas: Int) {
        root["services"]?[service]?["deploy"]?["replicas"] = .number("0")
        setLabel(Labels.paused, to: "\(replicas)", of: service)
    }

    package mutating func setLabel(_ label: String, to value: String, of service: String) {
        root["services"]?[service]?["deploy"]?["labels"]?[label] = .text(value)
    }

    package mutating func addConstraint(_ constraint: String, to service: String) {
        guard let deploy = root["services"]?[service]?["deploy"] else { return }
        let present: [YAMLValue] = deploy["placement"]?["constraints"]?.items ?? []
        root.set(["services", service, "deploy", "placement", "constraints"], to: .list(present + [.text(constraint)]))
    }

    /// Sets a label on a service's containers. Swarm replaces them when its value changes.
    package mutating func setContainerLabel(_ label: String, to value: String, of service: String) {
        root["services"]?[service]?.setDefault("labels", .mapping([]))
        root["services"]?[service]?["labels"]?[label] = .text(value)
    }

    package func keeping(_ services: [String]) -> StackDocument {
        var part = self
        part.root["services"] = .mapping((root["services"]?.entries ?? []).filter { services.contains($0.key) })
        return part
    }

    /// Stops Docker from filling the volume at a path with the image's files.
    package mutating func setNoCopy(at path: String, of service: String) {
        guard var mounts = root["services"]?[service]?["volumes"]?.items else { return }
        for index in mounts.indices where Self.path(of: mounts[index]) == path {
            mounts[index].set(["volume", "nocopy"], to: .flag(true))
        }
        root["services"]?[service]?["volumes"] = .list(mounts)
    }

    /// Lists a service's mounts in the order of these paths, if it has the same ones. `docker service update` sorts the
    /// mounts, and Swarm would restart the tasks only to restore their order.
    package mutating func orderMounts(of service: String, like paths: [String]) {
        let mounts: [YAMLValue] = root["services"]?[service]?["volumes"]?.items ?? []
        guard mounts.count > 1, mounts.map(Self.path).sorted() == paths.sorted() else { return }
        let ordered: [YAMLValue] = paths.unique.flatMap { path in mounts.filter { Self.path(of: $0) == path } }
        root["services"]?[service]?["volumes"] = .list(ordered)
    }

    /// Returns the full Docker names of the volumes that a service mounts.
    package func volumes(of service: String, in stack: String) -> [String] {
        (root["services"]?[service]?["volumes"]?.items ?? []).filter { $0["type"]?.text == "volume" }.compactMap {
            $0["source"]?.text
        }
        .map { root["volumes"]?[$0]?["name"]?.text ?? "\(stack)_\($0)" }
    }

    /// Rewrites a job as an ordinary service whose tasks exit, because `docker stack deploy` on Debian 12 does not
    /// support jobs.
    ///
    /// - Parameter configuration: the value of the job's configuration label until the job has succeeded.
    package mutating func prepare(job: String, run: String, configuration: String, on node: String?) {
        guard var service = root["services"]?[job], var deploy = service["deploy"] else { return }
        deploy["mode"] = deploy["mode"]?.text == "global-job" ? .text("global") : nil
        deploy["update_config"] = .texts(["failure_action": "continue", "order": "stop-first", "monitor": "1ms"])
        deploy["update_config"]?["parallelism"] = .number("0")
        deploy["labels"]?[Labels.run] = .text(run)
        deploy["labels"]?[Labels.configuration] = .text(configuration)
        if let node {
            let written: [String] = deploy["placement"]?["constraints"]?.items.compactMap(\.text) ?? []
            let constraints: [String] = written.filter(FilesLabel.isConstraint) + ["node.id==\(node)"]
            deploy["placement"] = .mapping([.init(key: "constraints", value: .texts(constraints))])
        }
        service["deploy"] = deploy
        service["healthcheck"] = .mapping([.init(key: "disable", value: .flag(true))])
        service.setDefault("labels", .mapping([]))
        service["labels"]?[Labels.run] = .text(run)
        root["services"]?[job] = service
    }

    /// Carries two settings of a deployed service that is allowed to exit into this stack file: its restart condition,
    /// and the `trivet.ended` label, which identifies its last successfully exited task.
    ///
    /// - Parameter condition: the deployed restart condition, if the service is otherwise unchanged. Changing it would
    ///   replace the tasks.
    package mutating func preserveExitState(of service: String, label: String?, condition: String?, isIdle: Bool) {
        let hasFinished = label?.isEmpty == false
        if hasFinished || label != nil && condition != nil { keepSuccessfulExit(of: service) }
        guard var deploy = root["services"]?[service]?["deploy"], deploy["labels"]?[Labels.ended] != nil else { return }
        if label != nil || condition != nil { deploy["labels"]?[Labels.ended] = label.map(YAMLValue.text) }
        if let condition { deploy["restart_policy"]?["condition"] = .text(condition) }
        // Let the update continue when the new task exits. Swarm would otherwise count this expected exit as a failure
        // and roll the service back.
        if isIdle { deploy["update_config"]?["failure_action"] = .text("continue") }
        root["services"]?[service]?["deploy"] = deploy
    }

    /// Lets a deployed service stay stopped after a successful exit, although its default is now to restart. A migration
    /// would otherwise start to loop. This ends when the service gets a restart condition or looks like a server.
    private mutating func keepSuccessfulExit(of name: String) {
        guard let service = root["services"]?[name], var deploy = service["deploy"] else { return }
        let hasCheck: Bool = service["healthcheck"].map { $0["disable"]?.text != "true" } ?? false
        let replicas: String = deploy["replicas"]?.text ?? "1"
        guard deploy["restart_policy"]?["condition"] == nil, service["ports"] == nil, !hasCheck, replicas == "1",
            deploy["mode"]?.text != "global"
        else { return }
        deploy.set(["restart_policy", "condition"], to: .text("on-failure"))
        deploy.set(["labels", Labels.ended], to: .text(""))
        root["services"]?[name]?["deploy"] = deploy
    }

    /// Rewrites the constraints that name a host of the estate. See ``Constraint/translated(hostnames:hosts:)``.
    package mutating func translateConstraints(hostnames: [String], hosts: [String]) {
        for service in root["services"]?.entries ?? [] {
            guard let written = service.value["deploy"]?["placement"]?["constraints"]?.items else { continue }
            let translated: [YAMLValue] = written.map { item in
                let constraint = item.text.flatMap(Constraint.init)
                guard let new = constraint?.translated(hostnames: hostnames, hosts: hosts), new.key != constraint?.key
                else { return item }
                return .text(new.text)
            }
            root["services"]?[service.key]?["deploy"]?["placement"]?["constraints"] = .list(translated)
        }
    }

    /// Replaces an external network with an overlay network that the stack creates.
    package mutating func replaceNetwork(_ name: String) {
        for network in root["networks"]?.entries ?? [] where network.value["name"]?.text == name {
            root["networks"]?[network.key] = .texts(["driver": "overlay"])
        }
    }

    /// Makes the stack use one of its declared networks without creating it.
    package mutating func markExternal(_ network: StackNetwork) {
        root.set(["networks", network.key], to: .texts(["name": network.name]))
        root.set(["networks", network.key, "external"], to: .flag(true))
    }

    /// Makes a service mount these external volumes with Trivet's driver. Docker allows no driver for an external
    /// volume, so each gets a second declaration with the same Docker name.
    package mutating func nameDriver(of volumes: Set<String>, in service: String) {
        guard var mounts = root["services"]?[service]?["volumes"]?.items else { return }
        for (index, mount) in mounts.enumerated() where mount["type"]?.text == "volume" {
            guard let key = mount["source"]?.text, let declared = root["volumes"]?[key], declared["external"] != nil,
                let name = declared["name"]?.text, volumes.contains(name)
            else { continue }
            let declaration = YAMLValue.texts(["name": name, "driver": StackConversion.driver])
            var freeKey = key
            while let taken = root["volumes"]?[freeKey], taken != declaration { freeKey += ".shared" }
            root.set(["volumes", freeKey], to: declaration)
            mounts[index]["source"] = .text(freeKey)
        }
        root["services"]?[service]?["volumes"] = .list(mounts)
    }

    /// The Docker network option that specifies the MTU of the underlying network.
    package static let mtuOption = "com.docker.network.driver.mtu"

    /// Sets the MTU of the stack's own networks, including the implicit `default`, unless the Compose file has set one.
    package mutating func setNetworkMTU(_ mtu: Int) {
        root.setDefault("networks", .mapping([]))
        root["networks"]?.setDefault("default", .mapping([]))
        for entry in root["networks"]?.entries ?? [] where entry.value["external"] == nil {
            var network = YAMLValue.mapping(entry.value.entries)
            network.setDefault("driver_opts", .mapping([]))
            network["driver_opts"]?.setDefault(Self.mtuOption, .text("\(mtu)"))
            root["networks"]?[entry.key] = network
        }
    }

    /// Removes `start_interval` for Docker versions before 25, such as Debian 12's, which do not support it.
    package mutating func fit(toDocker version: String) {
        guard let major = version.split(separator: ".").first.flatMap({ Int($0) }), major < 25 else { return }
        root["version"] = .text("3.9")
        for service in root["services"]?.entries ?? [] {
            root["services"]?[service.key]?["healthcheck"]?["start_interval"] = nil
        }
    }

    /// Builds a value from parser events. Unquoted scalars are stored as `.number`, so that they are written back
    /// verbatim.
    private static func value(_ event: YAMLEvents.Event, _ events: YAMLEvents) throws -> YAMLValue {
        if case .scalar(let text, let isPlain) = event.kind { return isPlain ? .number(text) : .text(text) }
        var parts: [YAMLValue] = []
        while let next = try events.part() { parts.append(try value(next, events)) }
        guard event.kind == .mapping else { return .list(parts) }
        return .mapping(
            stride(from: 1, to: parts.count, by: 2).map { .init(key: parts[$0 - 1].text ?? "", value: parts[$0]) }
        )
    }
}

/// Reads a service's mounts, and adds its image volumes.
extension StackDocument {
    /// The kind of mount that a Compose file has at a path.
    package enum Mount: Sendable, Equatable {
        case temporary, nameless, hostPath
        /// A volume with this Docker name.
        case volume(String)
    }

    package func image(of service: String) -> String { root["services"]?[service]?["image"]?.text ?? "" }

    /// Whether a service's published ports and `max_replicas_per_node` let one host run all its replicas.
    package func fitsOnOneHost(_ service: Stack.Service) -> Bool {
        let placement: YAMLValue? = root["services"]?[service.name]?["deploy"]?["placement"]
        let limit: Int = placement?["max_replicas_per_node"]?.text.flatMap { Int($0) } ?? 0
        let perHost: Int = service.fixedPorts.isEmpty ? limit : 1
        return perHost == 0 || (service.replicas ?? 1) <= perHost
    }

    /// Returns a service's mounts by their paths in the container.
    package func mounts(of service: String, in stack: String) -> [String: Mount] {
        var found: [String: Mount] = [:]
        for mount in root["services"]?[service]?["volumes"]?.items ?? [] {
            let type: String = mount["type"]?.text ?? ""
            var kind: Mount = type == "tmpfs" ? .temporary : .hostPath
            if type == "volume" { kind = .nameless }
            if type == "volume", let key = mount["source"]?.text {
                let declared: YAMLValue? = root["volumes"]?[key]
                let isInMemory = declared?["driver_opts"]?["type"]?.text == "tmpfs"
                kind = isInMemory ? .temporary : .volume(declared?["name"]?.text ?? "\(stack)_\(key)")
            }
            found[Self.path(of: mount)] = kind
        }
        return found
    }

    /// Mounts an image volume for each nameless mount, and for each declared path without a mount. A mount above or
    /// below a path does not count, because Docker would create an anonymous volume there all the same.
    ///
    /// - Returns: the service's image volumes.
    package mutating func mountImageVolumes(at declared: [String], of service: Stack.Service, in stack: String)
        -> [ImageVolume]
    {
        guard var rendered = root["services"]?[service.name] else { return [] }
        let present = mounts(of: service.name, in: stack)
        let nameless: [String] = present.filter { $0.value == .nameless }.map(\.key)
        let open: [String] = declared.map { ImageVolume.clean($0) }.filter { present[$0] == nil }
        let whole = "\(stack)_\(service.name)"
        let added: [ImageVolume] = Set(nameless + open).sorted().compactMap { ImageVolume(service: whole, path: $0) }
        guard !added.isEmpty else { return [] }
        var items: [YAMLValue] = rendered["volumes"]?.items ?? []
        for volume in added {
            if present[volume.path] == nil {
                items.append(YAMLValue.texts(["type": "volume", "target": Escape.dollars(volume.path)]))
            }
            for index in items.indices where Self.path(of: items[index]) == volume.path {
                items[index]["source"] = .text(volume.name)
            }
            let source = volume.source(replicas: service.replicas)
            root.set(
                ["volumes", volume.name],
                to: YAMLValue.texts(["name": source, "driver": StackConversion.driver])
            )
        }
        rendered["volumes"] = .list(items)
        if !service.isJob {
            // A task and its successor have the same volume. Several replicas are still updated one after another.
            rendered.set(["deploy", "update_config", "order"], to: .text("stop-first"))
            rendered.set(["deploy", "rollback_config", "order"], to: .text("stop-first"))
        }
        root.set(["services", service.name], to: rendered)
        return added
    }

    private static func path(of mount: YAMLValue) -> String {
        ImageVolume.clean((mount["target"]?.text ?? "").replacingBytes("$$", with: "$"))
    }
}
