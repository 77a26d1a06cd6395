import Escaping
import Estate

/// Adapts Dokploy templates, which define their variables, domains and files in a `template.toml` next to the Compose
/// file.
extension StackAddition {
    /// Applies the settings in `template.toml`. Returns false if that file does not exist.
    func readDokploy() -> Bool {
        guard let text = catalogueFile("template.toml") else { return false }
        guard let tables = TOML.tables(in: text, faults: catalogueFaults) else {
            fault(
                "`template.toml` next to the Compose file cannot be parsed",
                "correct it, or copy the Compose file elsewhere and set its variables with `--set`"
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
            faults: catalogueFaults,
            host: { self.hostName() }
        )
        for site in all("domains") {
            let variable = String((site["host"]?.text ?? "").dropFirst(2).dropLast())
            guard let service = site["serviceName"]?.text else { continue }
            var route = ForeignRoute(service: service, port: site["port"]?.text.flatMap(Names.port))
            route.path = ForeignRoute.path(site["path"]?.text ?? "") ?? ""
            if let host = template.known[variable]?.text {
                let key = RouteKey(name: host, path: route.path)
                if !spec.routes.contains(where: { $0.key == key }) {
                    addRoute(route, at: key)
                    continue
                }
            }
            let name = name(route)
            if let name, template.known[variable] == nil {
                template.known[variable] = VariableValue(text: name, isSecret: false)
            }
        }
        setVariables(all("env"), &template)
        for mount in all("mounts") where catalogueFaults.spend(1, of: .additions, at: nil) { write(mount, &template) }
        remarks += template.unknown.unique.map {
            "`${\($0)}` is a token that Dokploy would sign: replace it with your own token"
        }
        return true
    }

    private func setVariables(_ entries: [YAMLValue], _ template: inout DokployTemplate) {
        let lines = entries.flatMap { entry in
            entry.text.map { [$0] } ?? entry.entries.map { "\($0.key)=\($0.value.text ?? "")" }
        }
        var names: [String] = []
        for line in lines {
            let name = line.bytes(before: "=")
            guard let value = line.bytes(after: "="), Names.isVariable(name) else { continue }
            let isQuoted =
                value.utf8.count > 1 && ["\"", "'"].contains { value.hasBytePrefix($0) && value.hasByteSuffix($0) }
            let filled = template.fill(isQuoted ? String(value.unicodeScalars.dropFirst().dropLast()) : value)
            set(name, to: filled.text, isSecret: filled.isSecret)
            if template.known[name] == nil { template.known[name] = filled }
            names.append(name)
        }
        addToEnvFile(names)
    }

    private func write(_ mount: YAMLValue, _ template: inout DokployTemplate) {
        guard let name = mount["filePath"]?.text, let content = mount["content"]?.text else { return }
        let path = "../files/" + Paths.components(of: name).filter { $0 != ".." }.joined(separator: "/")
        var extraction = SecretExtraction(spec: spec, secrets: secrets)
        let filled = template.fill(content) { SecretPlaceholder.text(for: extraction.variable(holding: $0)) }
        spec = extraction.spec
        secrets = extraction.secrets
        written[resolvePath(path)] = filled.text
        if filled.isSecret { filesWithSecrets.append(path) }
    }

    /// Adds a separate mount for each file with secret placeholders inside a mounted directory. Directories are copied
    /// to volumes verbatim, so the placeholders would otherwise not be expanded.
    func mountFilesWithSecrets(of service: ServiceConversion) {
        for mount in service.mounts {
            guard let directory = service.parts.directories[mount["source"]?.text ?? ""],
                let target = mount["target"]?.text
            else { continue }
            for file in filesWithSecrets
            where catalogueFaults.spend(1, of: .values, at: nil) && Paths.isWithin(resolvePath(file), directory) {
                let place = Paths.join(target, Paths.rest(of: resolvePath(file), behind: directory))
                addMount(Escape.dollars("\(file):\(place):ro"), to: service)
                remarks.append("\(service.name): the file \(place) holds a secret, so it is a read-only config")
            }
        }
    }
}
