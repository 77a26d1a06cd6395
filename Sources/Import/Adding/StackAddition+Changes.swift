import Estate

/// Routes, and what a file for one machine needs to run in an estate.
extension StackAddition {
    func takeGivenRoutes() {
        for route in answers.routes where route.contains("=") {
            let words = route.split { $0 == "=" || $0 == ":" }.map(String.init)
            guard words.count == 3, let port = Names.port(words[2]) else {
                fault("`\(route)` is no route", "write `--route blog.example.org=web:80`")
                continue
            }
            spec.routes.append(Route(hostName: words[0].lowercased(), service: words[1], port: port))
        }
        answers.routes.removeAll { $0.contains("=") }
    }

    /// Gives a site a route, if the operator names one.
    @discardableResult
    func name(_ site: ForeignRoute) -> String? {
        guard catalogueFaults.spend(1, of: .additions, at: nil) else { return nil }
        if let known = spec.routes.first(where: { $0.service == site.service && $0.port == site.port ?? $0.port }),
            site.hostName == nil
        {
            return known.hostName
        }
        let target = "\(site.service):\(site.port ?? 80)"
        // Nobody opens by a slip what another proxy protects.
        let usual = site.caution == nil ? site.hostName : nil
        let question =
            "\(site.caution.map { "Careful: \($0). " } ?? "")Host name for \(target) (Enter for \(usual ?? "none")):"
        let answer =
            answers.routes.isEmpty
            ? answers.ask(Question(text: question)).filter { !$0.isWhitespace } : answers.routes.removeFirst()
        let name = answer.isEmpty ? usual : answer.lowercased()
        if let caution = site.caution { remarks.append("\(target): \(caution)") }
        guard let name, !spec.routes.contains(where: { $0.hostName == name }) else {
            remarks.append("\(target) has no route: `routes: { \(site.hostName ?? "NAME"): \(target) }` gives it one")
            return nil
        }
        spec.routes.append(Route(hostName: name, service: site.service, port: site.port ?? 80))
        return name
    }

    /// For a variable that holds the name of a site; where that has no route, the stack's first one.
    func hostName(_ own: String? = nil) -> String {
        if let name = own ?? spec.routes.first?.hostName ?? answers.routes.first { return name }
        fault(
            "the application must know its host name",
            "add `--route NAME`, such as `--route \(spec.name).example.org`"
        )
        return "example.org"
    }

    func findRoutes(_ services: [ServiceConversion]) {
        let others: Set = [21, 25, 53, 110, 143, 465, 587, 993, 1883, 3306, 5432, 5672, 6379, 11211, 27017]
        let served = services.filter { !$0.usedNetworks.contains("host") }
        var sites = served.flatMap(\.foreignRoutes).filter { site in
            !spec.routes.contains { $0.service == site.service }
        }
        if sites.isEmpty, spec.routes.isEmpty {
            sites = served.compactMap { service in
                service.likelyPort.flatMap { others.contains($0) ? nil : ForeignRoute(service: service.name, port: $0) }
            }
            // An application before its helpers.
            let needed = Set(services.flatMap(\.needs).map(\.service))
            sites = sites.filter { !needed.contains($0.service) } + sites.filter { needed.contains($0.service) }
        }
        for site in sites { name(site) }
        for name in answers.routes {
            guard let first = spec.routes.first else {
                remarks.append("no port is known for \(name): write `routes: { \(name): SERVICE:PORT }`")
                continue
            }
            spec.routes.append(Route(hostName: name.lowercased(), service: first.service, port: first.port))
        }
    }

    func declareVolumes(_ services: [ServiceConversion]) {
        for name in services.flatMap(\.undeclaredVolumes) { changes.set(["volumes", name], to: .mapping([])) }
        // A new stack has no files on one host yet.
        for (name, volume) in (services.first?.parts.volumes.rendered ?? [:]).sorted(by: { $0.key < $1.key })
        where volume["driver"]?.text == "local" && volume["driver_opts"] == nil {
            changes.set(["volumes", name, "driver"], to: .text(StackConversion.driver))
        }
    }

    func adjust(_ services: [ServiceConversion]) {
        let allowsEmpty = services.flatMap { $0.output["environment"]?.entries ?? [] }.contains {
            $0.key.contains("ALLOW_EMPTY") || $0.key.hasSuffix("AUTH_METHOD")
        }
        for service in services {
            dropPorts(of: service)
            // Debian 13 has no such file.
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

    /// A route takes the place of a fixed port, and the engines keep theirs.
    func dropPorts(of service: ServiceConversion) {
        guard !service.usedNetworks.contains("host") || service.ports.isEmpty else {
            return changes.set(["services", service.name, "ports"], to: .tagged(.reset, .list([])))
        }
        let dropped = service.published.filter { port in
            estate.owner(of: port.onHost) != nil
                || port.transport == "tcp" && service.routes.contains { $0.port == port.target }
        }
        guard !dropped.isEmpty else { return }
        let gone = Set(dropped.map(\.onHost.description))
        let kept = service.published.filter { !gone.contains($0.onHost.description) }
        changes.set(
            ["services", service.name, "ports"],
            to: .tagged(.override, .texts(kept.map { "\($0.published):\($0.target)/\($0.transport)" }))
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

    /// On one machine services share a volume without a word.
    func shareVolumes(_ services: [ServiceConversion]) {
        var holders: [String: [ServiceConversion]] = [:]
        for service in services where !service.isJob {
            for volume in service.held.map(\.volume).unique { holders[volume, default: []].append(service) }
        }
        for (name, users) in holders.sorted(by: { $0.key < $1.key }) {
            let isCeph = estate.storage.engine == .ceph
            guard users.count > 1 && isCeph || users.contains(where: { $0.replicas.map { $0 > 1 } ?? isCeph }) else {
                continue
            }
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
