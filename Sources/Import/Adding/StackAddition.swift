import Escaping
package import Estate

/// Turns a third-party Compose file into a stack without modifying the file. Variables and routes go into the estate
/// file, and other adjustments go into an override file.
package final class StackAddition {
    package struct Question {
        package var text: String
        package var isSecret = false
    }

    /// The values that the operator gave on the command line, and a callback that prompts for missing ones.
    package struct Answers {
        /// The values from `--set`, keyed by variable name.
        var values: [String: String]
        /// The values from `--route`, each `NAME[/PATH]` with an optional `=SERVICE:PORT`.
        var routes: [String]
        /// Prompts the operator. Returns an empty string if there is no input.
        var ask: (Question) -> String
        var choices = AdditionChoices()

        package init(
            values: [String: String] = [:],
            routes: [String] = [],
            ask: @escaping (Question) -> String = { _ in "" }
        ) {
            self.values = values
            self.routes = routes
            self.ask = ask
        }

        package func choosing(_ choices: AdditionChoices) -> Answers {
            var answers = self
            answers.choices = choices
            return answers
        }
    }

    package internal(set) var spec: StackSpec
    /// The secrets to create, keyed by name.
    package internal(set) var secrets: [String: Secret] = [:]
    /// The contents of the generated files, keyed by their paths in the imported source.
    package internal(set) var written: [String: String] = [:]
    /// The notes to show to the operator.
    package internal(set) var remarks: [String] = []
    /// The matters that the operator must still settle, as complete sentences.
    package internal(set) var decisions: [String] = []
    /// The database to declare in the estate file, if it replaces a service of the stack.
    package internal(set) var database: AddedDatabase?
    /// The redirects to declare under `edge.routes`, by route.
    package internal(set) var redirects: [String: RouteOptions] = [:]
    /// The paths of the imported files that were parsed as Compose or env files.
    package private(set) var parsedFiles: Set<String> = []
    /// The stack's service and image names, which must not be mistaken for secrets.
    package private(set) var publicNames: [String] = []
    /// The values from the application's example env file. They are public, and so are not real secrets.
    package internal(set) var exampleValues: Set<String> = []
    /// The errors that prevent the stack from being added.
    package private(set) var faults: [Fault] = []

    let estate: Estate
    let source: FileSource
    var answers: Answers
    var replacements = PasswordReplacements()
    /// The sites that labels or the configuration of a replaced proxy declare.
    var declaredSites: [ForeignRoute] = []
    /// The routes that were made from ``declaredSites``, and so have their guards already.
    var translatedKeys: Set<RouteKey> = []
    /// The variables that were left empty, by the file and line that use them.
    var emptyVariables: [String: [String]] = [:]
    /// Collects errors and enforces size limits for template files such as `template.toml`.
    lazy var catalogueFaults = FaultList(file: spec.compose)
    /// The latest conversion of the Compose file to Swarm format. If the files exceed a size limit, this result is
    /// reused instead of converting them again.
    private var lastConversion: StackConversion?
    /// The template files that contain secret placeholders, as paths relative to the Compose file.
    var filesWithSecrets: [String] = []
    /// The content of the generated override file, which is merged over the Compose file.
    var changes = YAMLValue.mapping([])
    /// Returns the value that the app catalogue would give an unset variable. `message` is the text from
    /// `${NAME:?message}`.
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
        if let text = try? source.text(compose), let root = YAMLNode.read(text), !DiscourseLauncher.isDefinition(root) {
            let isOfCatalogue = readUmbrel(root) || readDokploy() || readCoolify(root, text)
            if !isOfCatalogue { expectOwnAddress(in: text) }
            if !isOfCatalogue { recogniseCheckout() }
            findValues()
            readLabels(of: convert().services)
            let upstreams: [ForeignRoute] = isOfCatalogue ? [] : leaveOutProxies()
            if !isOfCatalogue || !self.answers.routes.isEmpty { findRoutes(convert().services, upstreams: upstreams) }
            guardOtherRoutes()
            reportWidenedRoutes()
            reportBypassedEntrances()
            if !isOfCatalogue { setOwnAddress(in: text) }
            redirectLocalAddresses(convert().services)
            settleLogins()
            addRedirects()
            withholdFromStrangers(convert().services)
            declareVolumes(convert().services)
            convertHostPaths()
            adjust(convert().services)
            offerEstateDatabase(convert().services)
            let services = convert().services
            reportCredentials(services)
            reportOmissions(services)
        }
        convention = { _, _ in nil }
        let last = convert().conversion.allFaults.map { namingEmptyVariables(in: $0) }
        faults = catalogueFaults.budget.isExhausted ? catalogueFaults.faults.suffix(1) : faults.unique + last
    }

    /// Adapts only the routes, ports and deploy settings of a stack whose variables are already set.
    ///
    /// - Parameter labelRules: the limits that proxies outside the stack put on its labelled sites.
    package init(
        fitting spec: StackSpec,
        secrets: [String: Secret],
        to estate: Estate,
        from source: FileSource,
        labelRules: LabelRules
    ) {
        self.spec = spec
        self.secrets = secrets
        self.estate = estate
        self.source = source
        answers = Answers()
        readLabels(of: convert().services, outerRules: labelRules)
        findRoutes(convert().services)
        guardOtherRoutes()
        settleLogins()
        addRedirects()
        let services = convert().services
        services.forEach(dropPorts)
        services.forEach(fitToExclusiveVolumes)
        _ = convert()
    }

    func resolvePath(_ path: String) -> String { Paths.join(Paths.directory(of: spec.compose), path) }

    /// The path of the generated override file in the imported source.
    package var overridePath: String { resolvePath("\(spec.name).trivet.yaml") }
    /// Whether the stack refers to the source's directory, instead of getting a copy.
    package var isInCheckout: Bool { answers.choices.origin == .checkout }

    /// A directory is the operator's own source code if it is under version control, or if a service is built from it.
    private func recogniseCheckout() {
        guard answers.choices.origin == .directory,
            answers.choices.isInRepository || convert().services.contains(where: \.isBuilt)
        else { return }
        answers.choices.origin = .checkout
    }

    func fault(_ problem: String, _ remedy: String) {
        faults.append(Fault(file: spec.compose, problem: problem, remedy: remedy))
    }

    /// Reads an optional file next to the Compose file. Records an error if it cannot be read as text.
    func catalogueFile(_ name: String) -> String? { optionalText(at: resolvePath(name)) }

    func optionalText(at path: String) -> String? {
        do { return try source.text(path) } catch {
            if let refusal = error as? FileRefusal { fault(refusal.problem, refusal.remedy) }
            return nil
        }
    }

    /// Adds a variable to the stack's `env`, unless it is already set.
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

    struct Converted {
        var conversion: StackConversion
        var services: [ServiceConversion]
    }

    /// Converts the stack with the variables, routes and overrides that have been collected so far.
    func convert() -> Converted {
        if let last = lastConversion, last.faults.budget.isExhausted || catalogueFaults.budget.isExhausted {
            return Converted(conversion: last, services: [])
        }
        if !changes.isEmpty || written[overridePath] != nil {
            let path = overridePath
            written[path] =
                "# Overrides for this estate, merged over \(Paths.name(of: spec.compose)).\n"
                + YAMLWriter.write(changes, doublingDollars: false)
            spec.overrides = ((spec.overrides ?? []) + [path]).unique
        }
        let conversion = StackConversion(
            spec: spec,
            estate: estate,
            files: source.below(written),
            secrets: secrets,
            places: KeyPositions(file: "trivet.yaml")
        )
        var services: [ServiceConversion] = []
        conversion.isBeingAdded = true
        conversion.inspect = { services = $0 }
        _ = conversion.run()
        conversion.inspect = { _ in }
        lastConversion = conversion
        parsedFiles = conversion.files.parsed
        publicNames = services.flatMap { [$0.name, $0.image] }
        return Converted(conversion: conversion, services: services)
    }

    private func findValues() {
        supplyEnvironmentFiles()
        supplyVariables()
        dropObstructingVolumes(convert())
        replacePublishedPasswords()
        separateRootPassword()
    }

    /// Adds `NAME=${NAME}` lines to `.env` for services that use `env_file`. The values stay in the estate file, where
    /// they can be secrets.
    func addToEnvFile(_ variables: [String]) {
        guard (try? source.text(spec.compose))?.contains("env_file") == true else { return }
        written[resolvePath(".env")] =
            (written[resolvePath(".env")] ?? "") + variables.sorted().map { "\($0)=${\($0)}\n" }.joined()
    }
}
