import Escaping
import Estate

/// Supplies the env files and variables that an application leaves to its reader.
extension StackAddition {
    private static let exampleNames = [
        ".env.example", "example.env", ".env.sample", "env.example", "env.sample", "sample.env", ".env.template",
        "env.template", ".env.dist", ".env-example", ".env-sample", ".example.env",
    ]
    /// The variables without which their images refuse to start.
    private static let indispensable = [
        "POSTGRES_PASSWORD", "MYSQL_PASSWORD", "MYSQL_ROOT_PASSWORD", "MARIADB_PASSWORD", "MARIADB_ROOT_PASSWORD",
        "SECRET_KEY_BASE",
    ]

    /// Uses example files in place of the missing env files.
    func supplyEnvironmentFiles() {
        let example = Self.exampleNames.lazy.compactMap(catalogueFile).first
        let project = resolvePath(".env")
        exampleValues = Set(readExample(example ?? "") { _ in nil }.values)
        if let example, (try? source.read(project)) == nil, written[project] == nil {
            let lines = takeExample(example, isOfProject: true, keeping: defaultsInUse())
            if lines.containsBytes("${trivet:") || composeMentions("env_file") { written[project] = lines }
        }
        for path in convert().conversion.missingEnvironmentFiles where isBesideCompose(path) {
            let own: [String] = [".example", ".sample", ".template", ".dist"].compactMap { optionalText(at: path + $0) }
            guard let text = own.first ?? example else {
                written[path] = answers.values.keys.sorted().map { "\($0)=${\($0)}\n" }.joined()
                decisions.append(
                    "The source has no \(Paths.name(of: path)), so Trivet created it. Add any settings that the application's manual requires."
                )
                continue
            }
            written[path] = takeExample(text, isOfProject: path == project)
        }
    }

    /// Returns the default passwords with which an existing installation has run, since it has no `.env`.
    private func defaultsInUse() -> [String: String] {
        guard keepsPasswords(of: convert().services) else { return [:] }
        var values: [String: String] = [:]
        for text in composeTexts {
            for credential in Credential.defaults(in: text) where credential.isReplaceable {
                values[credential.name] = credential.value
            }
        }
        return values
    }

    private func composeMentions(_ word: String) -> Bool {
        (try? source.text(spec.compose))?.containsBytes(word) == true
    }

    private func readExample(_ text: String, variables: @escaping (String) -> String?) -> [String: String] {
        var values: [String: String] = [:]
        EnvironmentFile.read(text, into: &values, faults: catalogueFaults, variables: variables)
        return catalogueFaults.check(values.count, against: .additions, at: nil) ? values : [:]
    }

    /// Replaces the passwords of an example, and returns the content of the env file that takes its place.
    ///
    /// If the example stands for the project's `.env`, its values become variables of the stack. The values in `kept`
    /// take precedence over those of the example.
    private func takeExample(_ text: String, isOfProject: Bool, keeping kept: [String: String] = [:]) -> String {
        for character in EnvironmentFile.invisibleCharacters(in: text) {
            decisions.append("The example env file has \(character). Check the values that came from that line.")
        }
        let published = readExample(text) { _ in nil }
        exampleValues.formUnion(published.values)
        let references = readExample(text) { published[$0] == nil ? nil : VariableMark.text(for: $0) }
        var own: [Credential] = []
        for (name, value) in published.sorted(by: { $0.key < $1.key }) {
            let credential = Credential(name: name, value: value)
            let reference = references[name] ?? ""
            let isDerived = VariableMark.occurs(in: reference) && VariableMark.variable(in: reference) != name
            if !isDerived, kept[name] == nil, credential.isReplaceable || needsValue(credential) {
                own.append(credential)
            }
        }
        generateSecrets(for: own, variables: isOfProject ? Set(own) : [], comments: KeyForm.comments(in: text))
        var known = kept
        for name in answers.values.keys {
            known[name] = assignedValue(of: name).map { $0.isSecret ? VariableMark.text(for: name) : $0.text }
        }
        for credential in own {
            if let variable = replacements.variables[credential] {
                known[credential.name] = VariableMark.text(for: variable)
            }
        }
        let values = readExample(text) { [known] name in known[name] ?? (name == "PWD" ? "." : nil) }
        reportEmptyCredentials(values.filter { $0.value.isEmpty && known[$0.key] == nil }.map(\.key))
        var lines = ""
        for (name, value) in values.sorted(by: { $0.key < $1.key }) {
            let marked = known[name] ?? replacements.marking(Credential(name: name, value: value))
            // A value that contains a secret stays in the file with a placeholder, so that it follows the secret.
            if isOfProject, known[name] != nil || !VariableMark.occurs(in: marked) {
                set(name, to: marked, isSecret: Passwords.isSecret(name) && !Passwords.canBeGenerated(name))
                lines += "\(name)=${\(name)}\n"
            } else {
                lines += "\(name)=\(VariableMark.placeholders(in: Quote.environmentValue(marked)))\n"
            }
        }
        return lines
    }

    private func reportEmptyCredentials(_ variables: [String]) {
        let names = variables.filter { Passwords.isSecret($0) }.sorted().joined(separator: ", ")
        guard !names.isEmpty else { return }
        decisions.append("The example leaves these credentials empty: \(names). Set those that you need as secrets.")
    }

    /// Whether an example leaves a secret for the reader to generate. A cache or search server runs without a password
    /// unless the Compose file passes it one, and would then reject a client that sends one.
    private func needsValue(_ example: Credential) -> Bool {
        guard example.value.isEmpty || example.value.hasBytePrefix("$("), Passwords.canBeGenerated(example.name) else {
            return false
        }
        let isOptional = Passwords.words(example.name).contains { ["REDIS", "VALKEY", "ES"].contains($0) }
        return !isOptional || composeMentions(example.name)
    }

    /// Generates or asks for the variables that the Compose files use but nothing sets.
    func supplyVariables() {
        let converted = convert()
        guard !converted.conversion.faults.budget.isExhausted else { return }
        var missing = converted.conversion.missing
        let passedThrough: [String] = converted.services.flatMap { service -> [String] in
            let names: [String] = definedEntries("environment", of: service).map(\.key)
            return names.filter { Self.indispensable.contains($0) && service.output["environment"]?[$0] == nil }
        }
        let attached: [String] = declarations(of: "secrets").compactMap { $0.value["environment"]?.text }
        for name in passedThrough + attached where Names.isVariable(name) && !converted.conversion.hasVariable(name) {
            missing.updateValue("", forKey: name)
        }
        let comments = KeyForm.comments(in: composeTexts.joined(separator: "\n"))
        var empty: [String] = []
        for (variable, message) in missing.sorted(by: { $0.key < $1.key }) where !catalogueFaults.budget.isExhausted {
            if supply(variable, message: message, comment: comments[variable] ?? "").text.isEmpty {
                empty.append(variable)
            }
        }
        guard !empty.isEmpty else { return }
        for fault in converted.conversion.allFaults {
            emptyVariables[Self.line(of: fault), default: []] += empty.filter { fault.problem.containsBytes("`\($0)`") }
        }
        decisions.append(
            "These variables are empty: \(empty.joined(separator: ", ")). Set those that you need under `env` in the estate file."
        )
    }

    /// Gives a variable its value, unless it has one. `message` is the text from `${NAME:?message}`.
    func supply(_ variable: String, message: String?, comment: String = "") -> VariableValue {
        if let present = assignedValue(of: variable), !present.text.isEmpty { return present }
        var known: VariableValue? = convention(variable, message)
        if variable == "PWD" { known = VariableValue(text: ".", isSecret: false) }
        if known == nil, Passwords.canBeGenerated(variable) {
            let form = KeyForm(Credential(name: variable, value: ""), comment: "\(comment) \(message ?? "")")
            known = VariableValue(text: form.generate(), isSecret: true)
        }
        let isSecret = known?.isSecret ?? Passwords.isSecret(variable)
        let hint = message.map { $0.isEmpty ? "required" : $0 } ?? "Enter leaves it empty"
        let value = known?.text ?? answers.ask(Question(text: "\(variable) (\(hint)):", isSecret: isSecret))
        if value.isEmpty, message != nil {
            fault("the variable `\(variable)` is required", "add `--set \(variable)=…`")
            reassign(variable, to: "1", isSecret: isSecret)
        } else if known?.isSecret == true {
            share(value, as: variable)
        } else {
            reassign(variable, to: value, isSecret: isSecret)
        }
        return VariableValue(text: value, isSecret: isSecret)
    }

    /// Returns the value that Coolify suggests with `${NAME:?text}`, where the text may refer to other variables.
    func suggestedValue(_ text: String) -> VariableValue? {
        guard !text.isEmpty, !text.containsBytes(" ") else { return nil }
        var hasSecret = false
        let expanded = Interpolation(
            spend: { self.catalogueFaults.spend($0, of: .bytes, at: nil) },
            lookup: { name in
                let inner =
                    name.hasBytePrefix("SERVICE_") ? self.supply(name, message: nil) : self.assignedValue(of: name)
                if inner?.isSecret == true { hasSecret = true }
                return inner?.text
            },
            report: { _ in }
        ).expand(text)
        guard !expanded.isEmpty, !expanded.containsBytes("${") else { return nil }
        // A suggested password is published. It stays plain text here, so that it is replaced like any other.
        if !hasSecret { exampleValues.insert(expanded) }
        return VariableValue(text: expanded, isSecret: hasSecret)
    }

    private static func line(of fault: Fault) -> String { "\(fault.file):\(fault.line ?? 0)" }

    /// Names the empty variables on the line of an error, which are its likely cause.
    func namingEmptyVariables(in fault: Fault) -> Fault {
        guard let names = emptyVariables[Self.line(of: fault)]?.unique, !names.isEmpty else { return fault }
        var fault = fault
        let options = names.map { "--set \($0)=…" }.joined(separator: " ")
        fault.remedy = "this line uses a variable that has no value: add `\(options)`"
        return fault
    }
}
