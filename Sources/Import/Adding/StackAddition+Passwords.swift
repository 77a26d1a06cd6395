import Escaping
import Estate

/// Replaces the passwords that an application's files publish with generated secrets.
extension StackAddition {
    private static let commandPaths = [["command"], ["entrypoint"], ["healthcheck", "test"]]

    func replacePublishedPasswords() {
        let converted = convert()
        let services = converted.services
        guard !services.isEmpty else { return }
        if keepsPasswords(of: services), !replacements.variables.isEmpty {
            // The passwords of an example file must not displace equal ones in the other files.
            replacements = PasswordReplacements()
            decisions.append(
                "The passwords of the missing env file were generated. If existing data needs the old ones, store them with `trivet secret set`."
            )
        }
        let files = mountedTexts(converted)
        let variables = plainVariables()
        var found = variables + passwordFiles(among: files)
        for service in services {
            found += environmentValues(of: service)
            found += Credential.defined(by: commandLines(of: service))
        }
        let candidates = Array(found.filter(\.isReplaceable).unique.prefix(PasswordReplacements.maximum))
        let published = selectPublished(candidates, services: services, files: files)
        let texts: [String] = composeTexts + [projectEnvironmentText]
        generateSecrets(
            for: published,
            variables: Set(variables),
            comments: KeyForm.comments(in: texts.joined(separator: "\n"))
        )
        guard !replacements.owners.isEmpty else { return }
        for service in convert().services { overridePasswords(of: service) }
        rewritePasswords(in: files)
        let names: [String] = replacements.variables.keys.filter(\.isLiteral).map(\.name)
        remarks.append("new secrets replace the source's values of \(names.unique.sorted().joined(separator: ", "))")
    }

    /// The published values that have been replaced.
    package var replacedPasswords: [String] { replacements.owners.keys.sorted() }

    var projectEnvironmentText: String { (try? source.text(resolvePath(".env"))) ?? "" }

    /// Generates one secret for each distinct value, unless the operator has given one.
    ///
    /// - Parameter variables: the stack's variables, which keep their names. Other credentials get unused names.
    func generateSecrets(for credentials: [Credential], variables: Set<Credential>, comments: [String: String]) {
        func form(of credential: Credential) -> KeyForm {
            KeyForm(credential, comment: comments[credential.name] ?? "")
        }
        let given = credentials.filter { answers.values[$0.name] != nil }
        for credential in given { replacements.add(credential, as: credential.name) }
        // Keys come before passwords, because a key is long enough for both if they share a value.
        var ordered: [Credential] = credentials.filter { form(of: $0) == .key }
        // A shared secret is not named after root, because root may get its own.
        let passwords: [Credential] = credentials.filter { !form(of: $0).isStrict }
        ordered += passwords.filter { !Passwords.isOfRoot($0.name) }
        ordered += passwords
        for credential in ordered + credentials where replacements.variables[credential] == nil {
            let own = form(of: credential)
            var shared: String?
            if let owner = replacements.owners[credential.value] {
                let needsOtherForm = own != .password && own != form(of: owner) && credential.looksPublished
                if !needsOtherForm { shared = replacements.variables[owner] }
            }
            let isVariable = variables.contains(credential)
            let name =
                isVariable ? credential.name : shared ?? unusedVariable(like: credential.name, besides: variables)
            if name != shared, assignedValue(of: name)?.isSecret != true {
                share(shared.flatMap { assignedValue(of: $0)?.text } ?? own.generate(), as: name)
            }
            replacements.add(credential, as: name)
        }
    }

    func unusedVariable(like name: String, besides variables: Set<Credential> = []) -> String {
        let joined = Passwords.words(name).joined(separator: "_")
        let stem = Names.isVariable(joined) ? joined : "PASSWORD"
        let taken = Set(spec.environment.map(\.name)).union(variables.map(\.name))
        var candidate = stem
        var number = 1
        while taken.contains(candidate) {
            number += 1
            candidate = "\(stem)_\(number)"
        }
        return candidate
    }

    /// Returns the variables that are not secrets, from the stack's `env`, from `.env` and from defaults.
    private func plainVariables() -> [Credential] {
        var values = EnvironmentFile.variables(in: projectEnvironmentText)
        for entry in spec.environment {
            values[entry.name] = VariableMark.text(for: entry.name)
            if case .text(let text) = entry.value { values[entry.name] = text }
        }
        let defaults: [Credential] = composeTexts.flatMap { Credential.defaults(in: $0) }
        let assigned: [Credential] = values.keys.sorted().map { Credential(name: $0, value: values[$0] ?? "") }
        let used = defaults.filter { values[$0.name, default: ""].isEmpty }
        return (assigned + used).filter { Names.isVariable($0.name) }
    }

    /// Returns the text files that become configs or secrets, by path.
    private func mountedTexts(_ converted: Converted) -> [String: String] {
        let directories: [String: String] = converted.services.first?.parts.directories ?? [:]
        var texts: [String: String] = [:]
        for path in converted.conversion.files.named.subtracting(parsedFiles).subtracting(directories.values) {
            texts[path] = written[path] ?? mountedText(at: path)
        }
        return texts
    }

    /// Returns a file as a container will see it, with any byte order mark, or nil if it is missing or binary.
    private func mountedText(at path: String) -> String? {
        (try? source.read(path)).flatMap { String(validating: $0, as: UTF8.self) }
    }

    /// Returns the content of files such as `db_password.txt`.
    func passwordFiles(among files: [String: String]) -> [Credential] {
        files.keys.sorted().compactMap { Self.singleValue(of: $0, files[$0] ?? "") }
    }

    private static func singleValue(of path: String, _ text: String) -> Credential? {
        let words = text.splitBytes(atAnyOf: " \r\n")
        guard words.count == 1, !text.containsByte(of: ":") else { return nil }
        let credential = Credential(name: Paths.name(of: path).bytes(before: ".txt"), value: words[0])
        return credential.isLiteral ? credential : nil
    }

    private func commandNode(at path: [String], of service: ServiceConversion) -> YAMLNode? {
        var node: YAMLNode? = service.mergedDefinition
        for key in path { node = node?[key] }
        return node
    }

    /// Returns the service's command, entry point and health check, one on each line.
    func commandLines(of service: ServiceConversion) -> String {
        let nodes: [YAMLNode] = Self.commandPaths.compactMap { commandNode(at: $0, of: service) }
        let lines: [String] = nodes.map { $0.text ?? $0.items.compactMap(\.text).joined(separator: " ") }
        return markingSecrets(lines.joined(separator: "\n"), in: service)
    }

    private func overridePasswords(of service: ServiceConversion) {
        for entry in environmentValues(of: service) {
            let marked = replacements.marking(entry)
            guard marked != entry.value else { continue }
            overrideValue(at: ["environment", entry.name], of: service, with: marked)
            if VariableMark.variable(in: marked) == nil { refuseUnescapedValues(in: marked, at: entry.name) }
        }
        for path in Self.commandPaths {
            guard let node = commandNode(at: path, of: service) else { continue }
            let words: [String] = (node.items + [node]).compactMap(\.text)
            var marked: [String] = []
            for word in words { marked.append(replacements.marking(text: word, after: marked.last ?? "")) }
            guard marked != words else { continue }
            refuseUnescapedValues(in: marked.joined(), at: "the \(path[0]) of \(service.name)")
            let texts: [String] = marked.map { composeText($0, in: service) }
            let value = node.text == nil ? YAMLValue.texts(texts) : YAMLValue.text(texts[0])
            changes.set(["services", service.name] + path, to: value)
        }
    }

    /// Refuses a password from `--set` that would change the meaning of the URL or command that it goes into.
    private func refuseUnescapedValues(in marked: String, at place: String) {
        for (name, value) in answers.values where Escape.url(value) != value {
            guard replacements.variables.values.contains(name), marked.containsBytes(VariableMark.text(for: name))
            else {
                continue
            }
            fault(
                "the value of `\(name)` has characters that are not safe inside \(place)",
                "use only letters, digits and dashes, or leave out `--set \(name)` to generate a password"
            )
        }
    }

    func canRewrite(_ path: String) -> Bool {
        guard written[path] == nil else { return true }
        guard answers.choices.origin != .estate, isBesideCompose(path) else { return false }
        guard isInCheckout, answers.choices.keepsPasswords != false else { return true }
        // A rewritten copy would hide later edits in the checkout, which matters unless the file is only a password.
        return Self.singleValue(of: path, mountedText(at: path) ?? "") != nil
    }

    private func rewritePasswords(in files: [String: String]) {
        for (path, text) in files.sorted(by: { $0.key < $1.key }) {
            var marked = replacements.marking(text: text)
            if let single = Self.singleValue(of: path, text) {
                marked = text.replacingBytes(single.value, with: replacements.marking(single))
            }
            guard marked != text else { continue }
            if canRewrite(path) {
                written[path] = VariableMark.placeholders(in: marked)
            } else {
                decisions.append(
                    "\(Paths.name(of: path)) contains a replaced password. Write `${trivet:VARIABLE}` in its place."
                )
            }
        }
        for config in declarations(of: "configs") {
            guard let text = config.value["content"]?.text else { continue }
            let marked = replacements.marking(text: text)
            guard marked != text else { continue }
            changes.set(["configs", config.key, "content"], to: .text(VariableMark.references(in: marked)))
        }
    }
}
