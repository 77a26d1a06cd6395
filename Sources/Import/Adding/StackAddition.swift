import Escaping
package import Estate

/// Makes a stack of somebody's Compose file, which stays as it is: values and routes go into the estate file, and what must differ
/// here into a file that is merged over it.
package final class StackAddition {
    package struct Question {
        package var text: String
        package var isSecret = false
    }

    /// What the operator has said already, and how to ask for more.
    package struct Answers {
        /// By variable.
        var values: [String: String]
        /// `NAME`, or `NAME=SERVICE:PORT`.
        var routes: [String]
        /// Empty where nobody answers.
        var ask: (Question) -> String

        package init(
            values: [String: String] = [:],
            routes: [String] = [],
            ask: @escaping (Question) -> String = { _ in "" }
        ) {
            self.values = values
            self.routes = routes
            self.ask = ask
        }
    }

    package internal(set) var spec: StackSpec
    /// New ones, by their names.
    package internal(set) var secrets: [String: Secret] = [:]
    /// Files to write, by their paths among those of the source.
    package internal(set) var written: [String: String] = [:]
    /// What the operator should know.
    package internal(set) var remarks: [String] = []
    /// The Compose and env files among those of the source.
    package private(set) var parsedFiles: Set<String> = []
    /// The names of its services and images.
    package private(set) var publicNames: [String] = []
    /// The values of the source's example file, which everybody knows.
    package private(set) var exampleValues: Set<String> = []
    /// Why it cannot be added.
    package private(set) var faults: [Fault] = []

    let estate: Estate
    let source: FileSource
    var answers: Answers
    /// Holds the budget of a catalogue's own files, such as `template.toml`.
    lazy var catalogueFaults = FaultList(file: spec.compose)
    /// Once a limit is exceeded, this one is not repeated.
    private var lastConversion: StackConversion?
    /// The files of a template that have placeholders for secrets, by their paths from the Compose file.
    var filesWithSecrets: [String] = []
    /// Merged over the Compose file.
    var changes = YAMLValue.mapping([])
    /// A catalogue's own value for a variable, given what the file says of a required one.
    var convention: (_ variable: String, _ message: String?) -> VariableValue? = { _, _ in nil }

    package static let usualNames = StackConversion.usualNames

    package init(name: String, compose: String, to estate: Estate, from source: FileSource, answers: Answers) {
        spec = StackSpec(
            name: name,
            compose: compose,
            overrides: StackConversion.override(of: compose, exists: source.hasFile).map { [$0] } ?? []
        )
        self.estate = estate
        self.source = source
        self.answers = answers
        for (variable, value) in answers.values { set(variable, to: value, isSecret: Passwords.isSecret(variable)) }
        takeGivenRoutes()
        if let text = try? source.text(compose), let root = YAMLNode.read(text) {
            let isOfCatalogue = readUmbrel(root) || readDokploy() || readCoolify(root, text)
            findValues()
            if !isOfCatalogue || !self.answers.routes.isEmpty { findRoutes(convert().services) }
            declareVolumes(convert().services)
            adjust(convert().services)
        }
        convention = { _, _ in nil }
        let last = convert().conversion.allFaults
        faults = catalogueFaults.budget.isExhausted ? catalogueFaults.faults.suffix(1) : faults.unique + last
    }

    /// For a stack that has its values already.
    package init(fitting spec: StackSpec, secrets: [String: Secret], to estate: Estate, from source: FileSource) {
        self.spec = spec
        self.secrets = secrets
        self.estate = estate
        self.source = source
        answers = Answers()
        findRoutes(convert().services)
        let services = convert().services
        services.forEach(dropPorts)
        services.forEach(fitToExclusiveVolumes)
        _ = convert()
    }

    func beside(_ path: String) -> String { Paths.join(Paths.directory(of: spec.compose), path) }

    func fault(_ problem: String, _ remedy: String) {
        faults.append(Fault(file: spec.compose, problem: problem, remedy: remedy))
    }

    /// An optional file beside the Compose file. One that is refused is a fault.
    func catalogueFile(_ name: String) -> String? {
        do { return try source.text(beside(name)) } catch {
            if let refusal = error as? FileRefusal { fault(refusal.problem, refusal.remedy) }
            return nil
        }
    }

    /// The first value of a variable stays.
    func set(_ variable: String, to value: String, isSecret: Bool = false) {
        guard catalogueFaults.check(spec.environment.count + 1, against: .additions, at: nil),
            !spec.environment.contains(where: { $0.name == variable })
        else { return }
        guard isSecret, !value.isEmpty else {
            return spec.environment.append(EnvironmentValue(name: variable, value: .text(value)))
        }
        var name = "\(spec.name)-\(Paths.slug(String(variable.lowercased().suffix(60 - min(40, spec.name.count)))))"
        if secrets[name] != nil { name += "\(secrets.count)" }
        secrets[name] = Secret(value)
        spec.environment.append(EnvironmentValue(name: variable, value: .secret(SecretReference(name))))
    }

    private struct Converted {
        var conversion: StackConversion
        var services: [ServiceConversion]
    }

    /// With all that is known so far.
    private func convert() -> Converted {
        if let last = lastConversion, last.faults.budget.isExhausted || catalogueFaults.budget.isExhausted {
            return Converted(conversion: last, services: [])
        }
        if !changes.isEmpty {
            let path = beside("\(spec.name).trivet.yaml")
            written[path] =
                "# What differs in this estate; merged over \(Paths.name(of: spec.compose)).\n"
                + YAMLWriter.write(changes, doublingDollars: false)
            spec.overrides = ((spec.overrides ?? []) + [path]).unique
        }
        let conversion = StackConversion(
            spec: spec,
            estate: estate,
            files: source.below(written),
            secrets: secrets,
            places: Places(file: "trivet.yaml")
        )
        var services: [ServiceConversion] = []
        conversion.inspect = { services = $0 }
        _ = conversion.run()
        conversion.inspect = { _ in }
        lastConversion = conversion
        parsedFiles = conversion.files.parsed
        publicNames = services.flatMap { [$0.name, $0.image] }
        return Converted(conversion: conversion, services: services)
    }

    private func findValues() {
        var examples: [String: String] = [:]
        let example = [".env.example", "example.env", ".env.sample"].lazy.compactMap(catalogueFile).first
        EnvironmentFile.read(example ?? "", into: &examples, faults: catalogueFaults) { _ in nil }
        exampleValues = Set(examples.values)
        // People are told to copy it; its passwords are known to all.
        if example != nil, (try? source.read(beside(".env"))) == nil, written[beside(".env")] == nil {
            for (variable, value) in examples {
                set(
                    variable,
                    to: Passwords.canBeMade(variable) ? Passwords.make() : value,
                    isSecret: Passwords.isSecret(variable)
                )
            }
            passOn(Array(examples.keys))
        }
        var empty: [String] = []
        for (variable, message) in convert().conversion.missing.sorted(by: { $0.key < $1.key }) {
            let known =
                convention(variable, message)
                ?? (Passwords.canBeMade(variable) ? VariableValue(text: Passwords.make(), isSecret: true) : nil)
            let isSecret = known?.isSecret ?? Passwords.isSecret(variable)
            let hint = message.map { $0.isEmpty ? "required" : $0 } ?? "Enter leaves it empty"
            let value = known?.text ?? answers.ask(Question(text: "\(variable) (\(hint)):", isSecret: isSecret))
            if value.isEmpty, message != nil {
                fault("the variable `\(variable)` is required", "add `--set \(variable)=…`")
            }
            if value.isEmpty { empty.append(variable) }
            set(variable, to: value.isEmpty && message != nil ? "1" : value, isSecret: isSecret)
        }
        if !empty.isEmpty { remarks.append("left empty: \(empty.joined(separator: ", "))") }
    }

    /// For `env_file: .env`: the values stand in the estate file, where they can be secrets.
    func passOn(_ variables: [String]) {
        guard (try? source.text(spec.compose))?.contains("env_file") == true else { return }
        written[beside(".env")] =
            (written[beside(".env")] ?? "") + variables.sorted().map { "\($0)=${\($0)}\n" }.joined()
    }
}
