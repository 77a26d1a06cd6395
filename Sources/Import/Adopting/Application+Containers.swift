internal import EngineTypes
internal import Escaping
internal import Estate
internal import FoundationEssentials

/// Containers become a stack: by their own Compose files where those still say what runs, else by one that is made of what runs.
extension Application {
    init(_ name: String, services: [OldService], of old: OldServer, in estate: Estate) {
        self.init(name)
        origin = "what runs as \(services.map(\.name).joined(separator: ", "))"
        logins = old.databases.logins(in: services.flatMap(\.environment.values))
        var document = YAMLValue.mapping([])
        document["services"] = .mapping([])
        for service in services {
            if let obstacle = service.obstacle { obstacles.append("\(service.name) \(obstacle)") }
            var keys = YAMLValue.texts(["image": service.image])
            if let id = service.localImage {
                let image = "\(estate.registry?.server ?? "")/\(name)/\(Paths.slug(service.name.lowercased())):1"
                keys["image"] = .text(image)
                plan.images[image] = id
            }
            keys["environment"] = environment(of: service, old, estate)
            for entry in service.keys.entries { keys[entry.key] = hiding(entry.value) }
            keys["volumes"] = .texts(mounts(of: service, old))
            keys["ports"] = .texts(ports(of: service, old))
            document["services"]?[service.name] = .mapping(keys.entries.filter { !$0.value.isEmpty })
            attachments(of: service, old, &document)
            control(service, old)
        }
        for folder in plan.folders {
            document.set(["volumes", String(folder.volume.dropFirst(name.count + 1))], to: .mapping([]))
        }
        files["compose.yaml"] = document.block
        if let own = withOwnFiles(services, document, old, estate) {
            self = own
        } else if let path = services.first?.composeFiles.first {
            origin += ", since \(path) is gone or says something else"
            if old.files[path] != nil {
                plan.decisions.append(
                    "\(path) is not used, because it differs from what runs; copy `hostname`, `networks` or `logging` from it if they matter"
                )
            }
        }
        fit(to: estate)
        for service in read(in: estate).stack?.services ?? [] {
            plan.decisions += service.privileges.map {
                "\(service.name) has a privilege: \($0); remove it unless you trust that server"
            }
        }
    }

    private mutating func environment(of service: OldService, _ old: OldServer, _ estate: Estate) -> YAMLValue {
        let machine = old.lines("host", "addresses").filter { !$0.hasPrefix("127.") } + ["host.docker.internal"]
        var values = service.environment
        if service.mounts.contains(where: { $0.target == "/etc/localtime" }), values["TZ"] == nil {
            values["TZ"] = old.lines("host", "zone").first
        }
        for (key, var value) in values.sorted(by: <) {
            let words = value.split { ":/@=;, ".contains($0) }.map(String.init)
            if let address = words.first(where: machine.contains) {
                if !logins.isEmpty,
                    ["DB", "DATABASE", "MYSQL", "MARIA", "DSN"].contains(where: { key.uppercased().contains($0) })
                {
                    value = value.replacingBytes(address, with: estate.network.service)
                } else {
                    plan.decisions.append("\(service.name): \(key) names the old server; for mail, use a relay")
                }
            }
            let isSecret =
                Self.isSecret(key, value) || logins.contains { $0.password != $0.user && words.contains($0.password) }
            values[key] = isSecret ? "${\(variable(key, holding: value))}" : Escape.dollars(value)
        }
        return .texts(values)
    }

    /// Commands and health checks may have passwords too.
    private mutating func hiding(_ value: YAMLValue) -> YAMLValue {
        switch value {
        case .text(let text): return .text(hiding(text))
        case .mapping(let entries): return entries.reduce(into: value) { $0[$1.key] = hiding($1.value) }
        case .list(let items):
            for (option, word) in zip(items, items.dropFirst())
            where ["--requirepass", "--password"].contains(option.text) {
                _ = variable("PASSWORD", holding: word.text ?? "")
            }
            return .list(items.map { hiding($0) })
        default: return value
        }
    }

    /// A short password may be a usual word, and is replaced only beside its variable.
    func hiding(_ line: String) -> String {
        let known = spec.environment.compactMap { one -> (name: String, value: String)? in
            if case .secret(let secret) = one.value, let value = secrets[secret.name]?.reveal() {
                (one.name, value)
            } else {
                nil
            }
        }
        return known.sorted { $0.value.count > $1.value.count }.reduce(line) { line, secret in
            guard secret.value.count > 8 || line.contains(secret.name) || line == secret.value else { return line }
            return [Escape.dollars(secret.value), secret.value].unique.reduce(line) { line, value in
                // Within YAML's own brackets, braces would need quotes.
                [",", "}", " }", "]", " ]"].reduce(line) { $0.replacingBytes(value + $1, with: "$\(secret.name)\($1)") }
                    .replacingBytes(value, with: "${\(secret.name)}")
            }
        }
    }

    private mutating func mounts(of service: OldService, _ old: OldServer) -> [String] {
        service.mounts.filter { !["/etc/localtime", "/etc/timezone"].contains($0.target) && service.obstacle == nil }
            .compactMap { mount in
                let last = Paths.name(of: mount.target)
                if old.size(of: mount.path) != nil {
                    let wanted =
                        mount.volume.flatMap { $0.count == 64 ? nil : String($0.trimmingPrefix(service.group + "_")) }
                        ?? last
                    return
                        "\(volume(for: mount.path, called: wanted, isDatabase: service.isDatabase)):\(mount.target)\(mount.isReadOnly ? ":ro" : "")"
                }
                guard let content = old.files[mount.path], mount.isReadOnly || !FileText.isBinary(content) else {
                    obstacles.append(
                        "\(service.name) mounts \(mount.path), which is neither a directory nor a small file of settings"
                    )
                    return nil
                }
                let file = "\(Paths.slug(service.name))-\(files.count)-\(last)"
                files[file] = content
                plan.decisions.append(
                    "\(mount.path) is the file \(file) here, and read-only; see whether it holds passwords before you commit it"
                )
                return "./\(file):\(mount.target):ro"
            }
    }

    /// A port behind the web server becomes a route.
    private mutating func ports(of service: OldService, _ old: OldServer) -> [String] {
        let sites = OldSite.all(of: old)
        defer {
            if let name = service.environment["DISCOURSE_HOSTNAME"] {
                if spec.routes.isEmpty, plan.web.isEmpty {
                    spec.routes.append(Route(hostName: name, service: service.name, port: 80))
                }
                plan.decisions.append(
                    "its image must be built without the `web.ssl` templates, and holds its passwords; updates stay with the launcher"
                )
            }
        }
        return service.ports.compactMap { port in
            let own = sites.filter { $0.ports.first == port.published }
            for site in own {
                route(site, to: service.name, port: Int(port.target) ?? 80)
                if site.ports.count > 1 || site.root != nil {
                    plan.decisions.append(
                        "\(site.names[0]) has other paths that \(site.server) serves or sends elsewhere; a route sends all to \(service.name)"
                    )
                }
            }
            guard own.isEmpty, port.isPublic else { return nil }
            if ![80, 443].contains(port.published) {
                plan.decisions.append(
                    "port \(port.published) is not forwarded, and closed here unless `network.open` names it"
                )
            }
            return "\(port.published):\(port.target)"
        }.unique
    }

    /// The configs and secrets of a Swarm's service.
    private mutating func attachments(of service: OldService, _ old: OldServer, _ document: inout YAMLValue) {
        let configs = old.docker("configs")
        for (kind, key) in [("Config", "configs"), ("Secret", "secrets")] {
            for use in service.swarm["TaskTemplate"]["ContainerSpec"]["\(kind)s"].items {
                let name = Paths.slug(use["\(kind)Name"].text ?? "")
                let target = use["File"]["Name"].text ?? ""
                if let data = configs.first(where: { $0["ID"] == use["ConfigID"] })?["Spec"]["Data"].text.flatMap({
                    Data(base64Encoded: $0)
                }) {
                    files["config-\(name)"] = FileText.text(of: Array(data))
                    document.set([key, name, "file"], to: .text("./config-\(name)"))
                } else if let value = old.found["secret"]?[
                    "\(service.swarm["Name"].text ?? "")/\(target.trimmingBytePrefix("/run/secrets/"))"
                ], !FileText.isBinary(value) {
                    document.set(
                        [key, name, "environment"],
                        to: .text(variable(name.uppercased().replacingBytes("-", with: "_"), holding: value))
                    )
                } else {
                    obstacles.append(
                        "the secret \(name) can be read only as text in /run/secrets of a task on this node"
                    )
                }
                var entry = YAMLValue.texts([
                    "source": name, "target": target, "uid": use["File"]["UID"].text ?? "0",
                    "gid": use["File"]["GID"].text ?? "0",
                ])
                entry["mode"] = use["File"]["Mode"].integer.map { .number("\($0)") }
                document.set(
                    ["services", service.name, key],
                    to: .list((document["services"]?[service.name]?[key]?.items ?? []) + [entry])
                )
            }
        }
    }

    /// What stops with it.
    private mutating func control(_ service: OldService, _ old: OldServer) {
        plan.containers.merge(service.containers) { first, _ in first }
        if service.isDatabase { plan.slow += service.containers.keys.sorted() }
        if let name = service.swarm["Name"].text {
            plan.services[name] = Int(service.swarm["Mode"]["Replicated"]["Replicas"].integer ?? 1)
        }
        for line in CronLine.all(of: old) where line.command.contains("docker exec ") {
            guard
                let end = service.containers.keys.lazy.compactMap({ line.command.firstRange(of: " \($0) ")?.upperBound }
                ).first
            else { continue }
            let command = String(line.command[end...])
            add(line, to: service.name, script: command)
            if service.isDatabase || line.command[..<end].contains("-u")
                || command.contains(where: ">|".contains) && !command.contains("/dev/null")
            {
                plan.decisions.append(
                    "the job `\(command)` runs in a container of its own, as its service's user, and without the old server's files"
                )
            }
        }
    }

    /// As `trivet add` does: routes from labels, the engines' ports, volumes that services share.
    mutating func fit(to estate: Estate) {
        let addition = StackAddition(fitting: spec, secrets: secrets, to: estate, from: FileSource(placed))
        spec = addition.spec
        secrets = addition.secrets
        for (path, text) in addition.written { files[String(path.trimmingBytePrefix("stacks/\(name)/"))] = text }
        plan.decisions += addition.remarks
    }
}
