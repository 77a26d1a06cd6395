import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Import

/// Turns containers into a stack. Their own Compose files are used if they still match the running containers.
/// Otherwise, a Compose file is generated.
extension Application {
    init(_ name: String, services: [OldService], of old: OldServer, in estate: Estate, labelRules: LabelRules) {
        self.init(name)
        self.labelRules = labelRules
        origin = "the running containers of \(services.map(\.name).joined(separator: ", "))"
        let mounted = services.flatMap(\.mounts).flatMap { old.lines("settings", $0.path) + [$0.path] }
        logins = old.databases.logins(in: services.flatMap(\.environment.values) + mounted.compactMap { old.files[$0] })
        var document = YAMLValue.mapping([])
        document["services"] = .mapping([])
        for service in services {
            if let obstacle = service.obstacle { obstacles.append("\(service.name) \(obstacle)") }
            let keys = composeKeys(of: service, old, estate)
            document["services"]?[service.name] = .mapping(keys.entries.filter { !$0.value.isEmpty })
            addConfigsAndSecrets(of: service, old, &document)
            planStop(of: service)
            accountForUnsavedFiles(of: service, old)
        }
        for folder in plan.folders {
            document.set(["volumes", String(folder.volume.dropFirst(name.count + 1))], to: .mapping([]))
        }
        files["compose.yaml"] = document.block
        if let own = withOwnFiles(services, document, old, estate) {
            self = own
        } else if let path = services.first?.composeFiles.first {
            origin += ", since \(path) is missing or does not match them"
            if old.files[path] != nil {
                decide(
                    "compose-file",
                    "\(path) is not used, because it differs from the running containers; copy `hostname`, `networks` or `logging` from it if they matter"
                )
            }
        }
        fit(to: estate)
        accountForUnits(starting: services, old)
        accountForTunnel(to: services, old)
        for service in read(in: estate).stack?.services ?? [] {
            for privilege in service.privileges {
                decide(
                    MoveDecision.name("privilege", for: "\(service.name) \(privilege)"),
                    "\(service.name) has a privilege: \(privilege); remove it unless you trust the old server"
                )
            }
        }
    }

    private mutating func composeKeys(of service: OldService, _ old: OldServer, _ estate: Estate) -> YAMLValue {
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
        adaptDiscourse(service, keys: &keys, in: estate)
        return keys
    }

    private mutating func environment(of service: OldService, _ old: OldServer, _ estate: Estate) -> YAMLValue {
        let oldAddresses = old.lines("host", "addresses").filter { !$0.hasPrefix("127.") } + ["host.docker.internal"]
        var values = service.environment
        if service.mounts.contains(where: { $0.target == "/etc/localtime" }), values["TZ"] == nil {
            values["TZ"] = old.lines("host", "zone").first
        }
        for (key, var value) in values.sorted(by: <) {
            let words = value.split { ":/@=;, ".contains($0) }.map(String.init)
            if let address = words.first(where: oldAddresses.contains) {
                let isDatabaseSetting = ["DB", "DATABASE", "MYSQL", "MARIA", "DSN"].contains {
                    key.uppercased().contains($0)
                }
                if !logins.isEmpty, isDatabaseSetting {
                    value = value.replacingBytes(address, with: DatabaseHost.name)
                } else {
                    decide(
                        MoveDecision.name("variable", for: "\(service.name) \(key)"),
                        "\(service.name): the variable \(key) refers to the old server; for mail, use a relay"
                    )
                }
            }
            let hasPassword = logins.contains { login in login.password != login.user && words.contains(login.password)
            }
            let isSecret = OldSecrets.isSecret(key, value) || hasPassword
            values[key] = isSecret ? "${\(variable(key, holding: value))}" : Escape.dollars(value)
        }
        return .texts(values)
    }

    /// Replaces the passwords in values such as commands and health checks with references to variables.
    private mutating func hiding(_ value: YAMLValue) -> YAMLValue {
        switch value {
        case .text(let text): return .text(hiding(text))
        case .mapping(let entries):
            return entries.reduce(into: value) { mapping, entry in mapping[entry.key] = hiding(entry.value) }
        case .list(let items):
            for (option, word) in zip(items, items.dropFirst())
            where ["--requirepass", "--password"].contains(option.text) {
                _ = variable("PASSWORD", holding: word.text ?? "")
            }
            return .list(items.map { hiding($0) })
        default: return value
        }
    }

    private struct SecretVariable {
        /// The length up to which a password could also be an ordinary word, so that not every occurrence of it may be
        /// replaced.
        private static let ambiguousLength = 8

        var name: String
        var value: String

        /// Replaces the secret in a line with a variable reference. A short secret is replaced only if it is the whole
        /// line, or if the line contains the variable's name.
        func hidden(in line: String) -> String {
            guard value.count > Self.ambiguousLength || line.contains(name) || line == value else { return line }
            var line = line
            for spelling in [Escape.dollars(value), value].unique {
                // Before a comma or closing bracket, write `$NAME` instead of `${NAME}`, because braces would need
                // quotes inside an inline YAML list or mapping.
                for delimiter in [",", "}", " }", "]", " ]"] {
                    line = line.replacingBytes(spelling + delimiter, with: "$\(name)\(delimiter)")
                }
                line = line.replacingBytes(spelling, with: "${\(name)}")
            }
            return line
        }
    }

    /// Replaces the stack's secrets in a line with references to their variables.
    func hiding(_ line: String) -> String {
        let variables = spec.environment.compactMap { entry -> SecretVariable? in
            guard case .secret(let secret) = entry.value, let value = secrets[secret.name]?.reveal() else { return nil }
            return SecretVariable(name: entry.name, value: value)
        }
        let longestFirst = variables.sorted { $0.value.count > $1.value.count }
        return longestFirst.reduce(line) { line, variable in variable.hidden(in: line) }
    }

    /// Records the containers or the Swarm service that the move must stop on the old server.
    private mutating func planStop(of service: OldService) {
        plan.containers.merge(service.containers) { first, _ in first }
        if service.isDatabase { plan.slow += service.containers.keys.sorted() }
        if let name = service.swarm["Name"].text {
            plan.services[name] = Int(service.swarm["Mode"]["Replicated"]["Replicas"].integer ?? 1)
        }
    }

    /// Adapts the stack's routes, published ports and shared volumes in the same way as `trivet add`.
    mutating func fit(to estate: Estate) {
        let addition = StackAddition(
            fitting: spec,
            secrets: secrets,
            to: estate,
            from: FileSource(contents: filesByEstatePath),
            labelRules: labelRules
        )
        spec = addition.spec
        secrets = addition.secrets
        for (path, text) in addition.written { files[String(path.trimmingBytePrefix("stacks/\(name)/"))] = text }
        redirects = addition.redirects
        for text in addition.remarks + addition.decisions { decide(MoveDecision.name("compose", for: text), text) }
    }
}
