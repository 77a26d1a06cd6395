internal import Escaping
internal import FoundationEssentials

/// What Umbrel, Coolify and Dokploy do for the files of their catalogues. Each reader says whether the file is one of its own.
extension StackAddition {
    /// `app_proxy` names the site, and services call each other `APP_SERVICE_1`.
    func readUmbrel(_ root: YAMLNode) -> Bool {
        let proxy = root["services"]?["app_proxy"]
        guard
            proxy != nil
                || (try? source.text(spec.compose))?.contains("${APP_DATA_DIR}") == true
                    && (try? source.read(beside("umbrel-app.yml"))) != nil
        else { return false }
        let app = (try? source.text(beside("umbrel-app.yml"))).flatMap(YAMLNode.read)?["id"]?.text ?? spec.name
        let services = (root["services"]?.entries ?? []).filter { $0.key != "app_proxy" }
        var exports: [String: String] = [:]
        let lines = ((try? source.text(beside("exports.sh"))) ?? "").split(separator: "\n").filter {
            $0.hasPrefix("export ") && !$0.contains("$(")
        }
        EnvironmentFile.read(lines.joined(separator: "\n"), into: &exports, faults: FaultList(file: "")) {
            $0 == "EXPORTS_APP_DIR" ? "." : nil
        }
        for service in services where service.value["network_mode"] == nil {
            changes.set(
                ["services", service.key, "networks", "default", "aliases"],
                to: .texts(["\(app)_\(service.key)_1"])
            )
            // Swarm chooses addresses itself.
            let address = service.value["networks"]?["default"]?["ipv4_address"]?.text
            if let address, address.hasBytePrefix("$") { exports[address.filter { !"${}".contains($0) }] = service.key }
        }
        if let settings = proxy?["environment"].map(ComposeMerge.keyed) {
            changes.set(["services", "app_proxy"], to: .number("!reset null"))
            let value = { Interpolation(lookup: { exports[$0] }, report: { _ in }).expand(settings[$0]?.text ?? "") }
            let host = value("APP_HOST")
            let service = services.first {
                $0.key == host || host.hasSuffix("_\($0.key)_1") || $0.value["container_name"]?.text == host
            }
            let caution =
                value("PROXY_AUTH_ADD") == "false"
                ? nil : "Umbrel puts its own login in front of it, and a route lets everybody in"
            if let service {
                name(ForeignRoute(service: service.key, port: Names.port(value("APP_PORT")), caution: caution))
            }
        }
        convention = { [self] variable, _ in
            if ["APP_DOMAIN", "DEVICE_DOMAIN_NAME", "DEVICE_HOSTNAME"].contains(variable) {
                return (hostName(), false)
            }
            if variable == "APP_SEED" { return (Passwords.hex(64), true) }
            let places = ["APP_DATA_DIR": ".", "UMBREL_ROOT": "./umbrel", "TOR_DATA_DIR": "./tor", "APP_ID": app]
            if let value = places[variable] ?? exports[variable] { return (value, Passwords.isSecret(variable)) }
            if variable.hasPrefix("APP_"), variable.hasSuffix("_DATA_DIR") {
                fault("it needs the files of another application of Umbrel's", "add `--set \(variable)=PATH`")
            }
            return nil
        }
        return true
    }

    /// `SERVICE_URL_WEB_3000` asks for a route, and the names of other variables say what to make.
    func readCoolify(_ root: YAMLNode, _ text: String) -> Bool {
        guard ["SERVICE_URL_", "SERVICE_FQDN_", "SERVICE_PASSWORD_", "# slogan:"].contains(where: text.contains) else {
            return false
        }
        func site(_ variable: String) -> (key: String, port: Int?)? {
            guard variable.hasPrefix("SERVICE_URL_") || variable.hasPrefix("SERVICE_FQDN_") else { return nil }
            let words = variable.split { $0 == "_" || $0 == "-" }.dropFirst(2)
            let port = words.last.flatMap { Names.port(String($0)) }
            return (words.dropLast(port == nil ? 0 : 1).joined(), port)
        }
        let usualPort = text.firstRange(of: "# port: ").flatMap {
            Names.port(String(text[$0.upperBound...].prefix(while: \.isNumber)))
        }
        var names: [String: String] = [:]
        for service in root["services"]?.entries ?? [] where service.value["network_mode"] == nil {
            for entry in service.value["environment"].map(ComposeMerge.keyed)?.entries ?? [] {
                guard let (key, port) = site(entry.key), names[key] == nil, entry.value.text?.hasBytePrefix("$") != true
                else { continue }
                names[key] = name(ForeignRoute(service: service.key, port: port ?? usualPort))
            }
        }
        convention = { [self] variable, message in
            if let (key, _) = site(variable) {
                return ((variable.hasPrefix("SERVICE_URL_") ? "https://" : "") + hostName(names[key]), false)
            }
            let words = variable.split(separator: "_").map(String.init)
            // There `${NAME:?text}` suggests a value.
            guard words.count > 2, words[0] == "SERVICE" else {
                return message.flatMap { $0.isEmpty || $0.contains(" ") ? nil : ($0, Passwords.isSecret(variable)) }
            }
            let length = Int(words[2]) ?? 32
            switch words[1] {
            case "USER", "LOWERCASEUSER": return (Passwords.name(), false)
            case "PASSWORD", "BASE64": return (Passwords.make(length), true)
            case "PASSWORDWITHSYMBOLS": return (Passwords.make(length) + "-aA1", true)
            case "REALBASE64": return (Passwords.base64(bytes: length), true)
            case "HEX": return (Passwords.hex(length), true)
            default: return nil
            }
        }
        return true
    }

    /// `template.toml` beside the file has its variables, sites and files.
    func readDokploy() -> Bool {
        guard let text = try? source.text(beside("template.toml")) else { return false }
        guard let tables = TOML.tables(in: text) else {
            fault(
                "`template.toml` beside it cannot be read",
                "correct it, or copy the Compose file elsewhere and give its values by `--set`"
            )
            return true
        }
        func all(_ key: String) -> [YAMLValue] {
            tables.filter { $0.name == "config.\(key)" }.map(\.values)
                + tables.filter { $0.name == "config" }.compactMap { $0.values[key] }.flatMap {
                    $0.entries.isEmpty ? $0.items : [$0]
                }
        }
        var template = DokployTemplate(
            variables: tables.first { $0.name == "variables" }?.values ?? .mapping([]),
            host: { self.hostName() }
        )
        for site in all("domains") {
            let variable = String((site["host"]?.text ?? "").dropFirst(2).dropLast())
            guard let service = site["serviceName"]?.text else { continue }
            let name = name(ForeignRoute(service: service, port: site["port"]?.text.flatMap(Names.port)))
            if let name, template.known[variable] == nil { template.known[variable] = (name, false) }
        }
        let lines = all("env").flatMap { $0.text.map { [$0] } ?? $0.entries.map { "\($0.key)=\($0.value.text ?? "")" } }
        let pairs = lines.map {
            $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        }.filter { $0.count == 2 && Names.isVariable($0[0]) }
        for pair in pairs {
            let isQuoted = pair[1].count > 1 && ["\"", "'"].contains { pair[1].hasPrefix($0) && pair[1].hasSuffix($0) }
            let filled = template.fill(isQuoted ? String(pair[1].dropFirst().dropLast()) : pair[1])
            set(pair[0], to: filled.text, isSecret: filled.isSecret)
            if template.known[pair[0]] == nil { template.known[pair[0]] = filled }
        }
        passOn(pairs.map { $0[0] })
        for mount in all("mounts") {
            guard let name = mount["filePath"]?.text, let content = mount["content"]?.text.map({ template.fill($0) })
            else { continue }
            let path = beside("../files/" + name.splitBytes(at: "/").filter { $0 != ".." }.joined(separator: "/"))
            written[path] = content.text
            if content.isSecret {
                remarks.append("\(Paths.name(of: path)) holds a password: keep it out of version control")
            }
        }
        remarks += template.unknown.unique.map {
            "`${\($0)}` is a token that Dokploy would sign: replace it with one of yours"
        }
        return true
    }
}

/// Fills in `${variable}` and helpers such as `${password:32}`. Any other stays as it is.
private struct DokployTemplate {
    typealias Value = (text: String, isSecret: Bool)

    var variables: YAMLValue
    var host: () -> String
    var known: [String: Value] = [:]
    var unknown: [String] = []

    mutating func fill(_ text: String, depth: Int = 0) -> Value {
        var (filled, rest): (Value, Substring) = (("", false), text[...])
        while depth < 10, filled.text.utf8.count < 1 << 20, let start = rest.firstRange(of: "${"),
            let end = rest[start.upperBound...].firstIndex(of: "}")
        {
            let name = String(rest[start.upperBound..<end])
            if known[name] == nil, let own = variables[name]?.text {
                // It may have the name of the helper that it calls.
                variables[name] = nil
                known[name] = fill(own, depth: depth + 1)
            }
            let value = known[name] ?? helper(name) ?? ("${\(name)}", false)
            filled = (filled.text + rest[..<start.lowerBound] + value.text, filled.isSecret || value.isSecret)
            rest = rest[end...].dropFirst()
        }
        return (filled.text + rest, filled.isSecret)
    }

    private mutating func helper(_ call: String) -> Value? {
        let words = call.split(separator: ":")
        let length = words.dropFirst().first.flatMap { Int($0) }
        switch words.first {
        case "domain": return (host(), false)
        case "email": return ("admin@\(host())", false)
        case "username": return (Passwords.name(), false)
        case "randomPort": return ("\(Int.random(in: 21000...29999))", false)
        case "uuid": return (UUID().uuidString.lowercased(), true)
        case "password": return (Passwords.make(length ?? 16).lowercased(), true)
        case "base64": return (Passwords.base64(bytes: length ?? 32), true)
        case "hash": return (Passwords.hex(length ?? 8), true)
        case "jwt":
            if length == nil { unknown.append(call) }
            return length.map { (Passwords.hex(max(1, min($0, 512)) * 2), true) }
        default: return nil
        }
    }
}
