import Estate

/// Adapts a Compose file that was written for one machine, so that it runs in an estate.
extension StackAddition {
    func declareVolumes(_ services: [ServiceConversion]) {
        for name in services.flatMap(\.undeclaredVolumes) { changes.set(["volumes", name], to: .mapping([])) }
        // A new stack has no data on any host yet, so its local volumes can use Trivet's driver.
        let declared = services.first?.parts.volumes.rendered ?? [:]
        for (name, volume) in declared.sorted(by: { $0.key < $1.key })
        where volume["driver"]?.text == "local" && volume["driver_opts"] == nil {
            changes.set(["volumes", name, "driver"], to: .text(StackConversion.driver))
        }
    }

    func adjust(_ services: [ServiceConversion]) {
        let variables = services.flatMap { $0.output["environment"]?.entries ?? [] }.map(\.key)
        let allowsEmpty = variables.contains { name in name.contains("ALLOW_EMPTY") || name.hasSuffix("AUTH_METHOD") }
        for service in services {
            dropPorts(of: service)
            // Debian 13 has no /etc/timezone to mount.
            if let target = service.mounts.first(where: { $0["source"]?.text == "/etc/timezone" })?["target"]?.text {
                addMount("/dev/null:\(target):ro", to: service)
            }
            mountFilesWithSecrets(of: service)
            fillPasswords(of: service, allowsEmpty: allowsEmpty)
        }
        shareVolumes(services)
    }

    func addMount(_ mount: String, to service: ServiceConversion) {
        let earlier = changes["services"]?[service.name]?["volumes"]?.items ?? []
        changes.set(["services", service.name, "volumes"], to: .list(earlier + [.text(mount)]))
    }

    /// Stops publishing ports that a route replaces or that one of the estate's engines uses.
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
        let kept = service.published.filter { !gone.contains($0.onHost.description) }
        changes.set(
            ["services", service.name, "ports"],
            to: .tagged(.override, .texts(kept.map { port in "\(port.published):\(port.target)/\(port.transport)" }))
        )
        for port in dropped where !service.routes.contains(where: { $0.port == port.target }) {
            remarks.append(
                "\(service.name): port \(port.onHost) belongs to \(estate.owner(of: port.onHost) ?? ""), and is not published"
            )
        }
    }

    /// Manuals leave the passwords of databases for their readers to fill in.
    private func fillPasswords(of service: ServiceConversion, allowsEmpty: Bool) {
        for entry in service.output["environment"]?.entries ?? []
        where !catalogueFaults.budget.isExhausted && Passwords.canBeMade(entry.key) {
            let value = entry.value.text ?? ""
            if value.isEmpty, !allowsEmpty, ["MYSQL_", "MARIADB_", "POSTGRES_"].contains(where: entry.key.hasPrefix) {
                set(entry.key, to: Passwords.make(), isSecret: true)
                changes.set(["services", service.name, "environment", entry.key], to: .text("${\(entry.key)}"))
            } else if !value.isEmpty, !service.stack.secrets.seal(value).hasSecrets {
                remarks.append("\(service.name): \(entry.key) stands in the files, not among the secrets")
            }
        }
    }

    /// Marks volumes that several tasks use as not exclusive. On one machine, sharing needs no declaration.
    func shareVolumes(_ services: [ServiceConversion]) {
        var holders: [String: [ServiceConversion]] = [:]
        for service in services where !service.isJob {
            for volume in service.held.map(\.volume).unique { holders[volume, default: []].append(service) }
        }
        for (name, users) in holders.sorted(by: { $0.key < $1.key }) {
            let isCeph = estate.storage.engine == .ceph
            let isSharedByServices = users.count > 1 && isCeph
            // A global service has no replica count. Its tasks share a volume only on Ceph.
            let isSharedByReplicas = users.contains { user in user.replicas.map { $0 > 1 } ?? isCeph }
            guard isSharedByServices || isSharedByReplicas else { continue }
            var volume = VolumeSpec(name: name)
            volume.exclusive = false
            spec.volumes.append(volume)
            for user in users {
                changes.set(["services", user.name, "deploy", "update_config", "order"], to: .text("stop-first"))
            }
            remarks.append(
                "the volume \(name) is shared by \(users.map(\.name).joined(separator: ", ")), so it is not exclusive: "
                    + "keep no database on it, unless a constraint holds them on one host"
            )
        }
    }
}
