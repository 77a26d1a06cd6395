import Estate

/// Adapts a Compose file that was written for one machine, so that it runs in an estate.
extension StackAddition {
    func declareVolumes(_ services: [ServiceConversion]) {
        for name in services.flatMap(\.undeclaredVolumes) { changes.set(["volumes", name], to: .mapping([])) }
        // Switch local volumes to Trivet's volume driver. That is safe, because a new stack has no data on any host
        // yet.
        let declared = services.first?.parts.volumes.rendered ?? [:]
        for (name, volume) in declared.sorted(by: { $0.key < $1.key })
        where volume["driver"]?.text == "local" && volume["driver_opts"] == nil {
            changes.set(["volumes", name, "driver"], to: .text(StackConversion.driver))
            guard let user = services.first(where: { $0.mounts.contains { $0["source"]?.text == name } }) else {
                continue
            }
            remarks.append("\(user.name): the local volume \(name) becomes one of Trivet's, which starts empty")
        }
    }

    /// Removes the unused volumes whose names are needed for mounted directories.
    func dropObstructingVolumes(_ converted: Converted) {
        guard let parts = converted.services.first?.parts else { return }
        let used = Set(converted.services.flatMap(\.mounts).compactMap { $0["source"]?.text })
        for name in parts.contestedVolumes.subtracting(used).sorted() {
            changes.set(["volumes", name], to: .tagged(.reset, .null))
        }
    }

    func adjust(_ services: [ServiceConversion]) {
        let variables = services.flatMap { $0.output["environment"]?.entries ?? [] }.map(\.key)
        let allowsEmpty = variables.contains { name in name.contains("ALLOW_EMPTY") || name.hasSuffix("AUTH_METHOD") }
        for service in services {
            dropPorts(of: service)
            // Mount /dev/null in place of /etc/timezone, which Debian 13 lacks, so that the service can start.
            if let target = service.mounts.first(where: { $0["source"]?.text == "/etc/timezone" })?["target"]?.text {
                addMount("/dev/null:\(target):ro", to: service)
            }
            if service.hasFormerPostgresMount { keepPostgresDataInMount(of: service) }
            mountFilesWithSecrets(of: service)
            fillPasswords(of: service, allowsEmpty: allowsEmpty)
            fitToExclusiveVolumes(service)
        }
    }

    /// Makes PostgreSQL 18 use the mount of a file that was written for an earlier version, instead of refusing to start.
    private func keepPostgresDataInMount(of service: ServiceConversion) {
        let directory: String = ServiceConversion.formerPostgresData
        changes.set(["services", service.name, "environment", "PGDATA"], to: .text(directory))
        remarks.append("\(service.name): PGDATA is now \(directory), because the volume is mounted there")
    }

    func addMount(_ mount: String, to service: ServiceConversion) {
        let earlier = changes["services"]?[service.name]?["volumes"]?.items ?? []
        changes.set(["services", service.name, "volumes"], to: .list(earlier + [.text(mount)]))
    }

    /// Stops publishing ports that a route replaces or that are reserved for a platform component.
    func dropPorts(of service: ServiceConversion) {
        guard !service.usedNetworks.contains("host") || service.ports.isEmpty else {
            return changes.set(["services", service.name, "ports"], to: .tagged(.reset, .list([])))
        }
        let dropped = service.published.filter { port in
            let hasRoute = port.transport == "tcp" && service.routes.contains { $0.port == port.target }
            return hasRoute || estate.owner(of: port.onHost) != nil
        }
        guard !dropped.isEmpty else { return }
        let gone = Set(dropped.map(\.onHost.description))
        let entries: [String: [ServicePort]] = Dictionary(grouping: service.published) { $0.definition.flowText }
        var seen: Set<String> = []
        var items: [YAMLValue] = []
        for port in dropped where seen.insert(port.definition.flowText).inserted {
            items.append(.tagged(.reset, repeating(port.definition, of: service)))
            // The rest of a range stays.
            let rest = entries[port.definition.flowText, default: []].filter { !gone.contains($0.onHost.description) }
            items += rest.map { YAMLValue.text(composeText($0.shortForm, in: service)) }
        }
        changes.set(["services", service.name, "ports"], to: .list(items))
        for port in dropped where !service.routes.contains(where: { $0.port == port.target }) {
            remarks.append(
                "\(service.name): port \(port.onHost) is reserved for \(estate.owner(of: port.onHost) ?? ""), so it is not published"
            )
        }
    }

    /// Returns an entry under `ports` for the override file.
    private func repeating(_ node: YAMLNode, of service: ServiceConversion) -> YAMLValue {
        guard node.flowText != "null" else { return .null }
        if let text = node.text { return .text(composeText(text, in: service)) }
        return .mapping(node.entries.map { YAMLValue.Entry(key: $0.key, value: repeating($0.value, of: service)) })
    }

    /// Generates the database passwords that example Compose files leave empty, and reports passwords that are in plain
    /// text.
    private func fillPasswords(of service: ServiceConversion, allowsEmpty: Bool) {
        for entry in service.output["environment"]?.entries ?? []
        where !catalogueFaults.budget.isExhausted && Passwords.canBeGenerated(entry.key) {
            let value = entry.value.text ?? ""
            if value.isEmpty, !allowsEmpty, ["MYSQL_", "MARIADB_", "POSTGRES_"].contains(where: entry.key.hasPrefix) {
                set(entry.key, to: Passwords.make(), isSecret: true)
                changes.set(["services", service.name, "environment", entry.key], to: .text("${\(entry.key)}"))
            } else if !value.isEmpty, !service.stack.secrets.seal(value).hasSecrets {
                remarks.append(
                    "\(service.name): \(entry.key) is stored as plain text in the stack's files, not as a secret"
                )
            }
        }
    }

    /// Overrides deploy settings that are harmless on one machine, but would make two hosts of a cluster need the same
    /// exclusive volume.
    func fitToExclusiveVolumes(_ service: ServiceConversion) {
        guard let volume = service.exclusiveMounts.first?.volume else { return }
        func override(_ path: String..., with value: YAMLValue) {
            changes.set(["services", service.name, "deploy"] + path, to: value)
            remarks.append(
                "\(service.name): deploy.\(path.joined(separator: ".")) is now \(value.text ?? ""), "
                    + "because only one host at a time mounts the volume \(volume)"
            )
        }
        for key in ["update_config", "rollback_config"] where service.deploy[key]?["order"]?.text == "start-first" {
            override(key, "order", with: .text("stop-first"))
        }
        let limit = service.deploy["placement"]?["max_replicas_per_node"]?.text.flatMap { Int($0) } ?? 0
        if let replicas = service.replicas, limit > 0, limit < replicas {
            override("placement", "max_replicas_per_node", with: .number("\(replicas)"))
        }
        if service.replicas == nil, estate.storage.engine == .ceph {
            override("mode", with: .text(service.isJob ? "replicated-job" : "replicated"))
        }
    }
}
