import Escaping
import Estate

/// Reads and changes the values of converted services. Secrets appear in these values as a ``VariableMark``.
extension StackAddition {
    /// Sets a variable, even if it has a value already.
    func reassign(_ variable: String, to value: String, isSecret: Bool = false) {
        spec.environment.removeAll { $0.name == variable }
        set(variable, to: value, isSecret: isSecret)
    }

    /// Sets a variable to a secret, and reuses a secret of the same value.
    func share(_ value: String, as variable: String) {
        guard let name = secrets.filter({ $0.value == Secret(value) }).keys.min() else {
            return reassign(variable, to: value, isSecret: true)
        }
        spec.environment.removeAll { $0.name == variable }
        spec.environment.append(EnvironmentValue(name: variable, value: .secret(SecretReference(name))))
    }

    func assignedValue(of variable: String) -> VariableValue? {
        guard let entry = spec.environment.first(where: { $0.name == variable }) else { return nil }
        switch entry.value {
        case .text(let text): return VariableValue(text: text, isSecret: false)
        case .secret(let secret): return VariableValue(text: secrets[secret.name]?.reveal() ?? "", isSecret: true)
        }
    }

    /// Returns the name of the secret that a marked value consists of.
    func secretName(of marked: String) -> String? {
        let variable = VariableMark.variable(in: marked)
        guard let entry = spec.environment.first(where: { $0.name == variable }), case .secret(let secret) = entry.value
        else { return nil }
        return secret.name
    }

    func markingSecrets(_ text: String, in service: ServiceConversion) -> String {
        var marked = ""
        for part in service.stack.secrets.seal(text).parts {
            switch part {
            case .text(let plain): marked += plain
            case .binary: break
            case .secret(let name, _):
                let held = EnvironmentValue.Value.secret(SecretReference(name))
                marked += VariableMark.text(for: spec.environment.first(where: { $0.value == held })?.name ?? "")
            }
        }
        return marked
    }

    /// Escapes a value of a converted service for the override file, with variables in place of its secrets.
    func composeText(_ text: String, in service: ServiceConversion) -> String {
        VariableMark.references(in: Escape.dollars(markingSecrets(text, in: service)))
    }

    func environmentValues(of service: ServiceConversion) -> [Credential] {
        // Prefer the text of the Compose file, in which braces are not yet escaped for Swarm.
        var unescaped: [String: String] = [:]
        for entry in definedEntries("environment", of: service) where entry.value.text?.containsBytes("{{") == true {
            unescaped[entry.key] = entry.value.text
        }
        let entries: [YAMLValue.Entry] = service.output["environment"]?.entries ?? []
        return entries.map { entry in
            let text: String = unescaped[entry.key] ?? entry.value.text ?? ""
            return Credential(name: entry.key, value: markingSecrets(text, in: service))
        }
    }

    /// Returns the entries of a key that may be written as a mapping or as a list of `NAME=value`.
    func definedEntries(_ key: String, of service: ServiceConversion) -> [YAMLNode.Entry] {
        service.mergedDefinition[key].map(ComposeMerge.keyed)?.entries ?? []
    }

    func overrideValue(at path: [String], of service: ServiceConversion, with marked: String) {
        guard catalogueFaults.spend(1, of: .additions, at: nil) else { return }
        changes.set(["services", service.name] + path, to: .text(composeText(marked, in: service)))
    }

    /// The texts of the source's Compose files.
    var composeTexts: [String] {
        let paths = parsedFiles.filter { $0 == spec.compose || $0.hasByteSuffix(".yaml") || $0.hasByteSuffix(".yml") }
        return paths.sorted().filter { written[$0] == nil }.compactMap { try? source.text($0) }
    }

    /// Returns the top-level declarations of all Compose files under a key such as `secrets`.
    func declarations(of key: String) -> [YAMLNode.Entry] {
        composeTexts.filter { $0.containsBytes(key) }.flatMap { text -> [YAMLNode.Entry] in
            YAMLNode.read(text)?[key]?.entries ?? []
        }
    }

    func isBesideCompose(_ path: String) -> Bool {
        Paths.staysInside(path) && Paths.isWithin(path, Paths.directory(of: spec.compose))
    }
}
