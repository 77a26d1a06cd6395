import Escaping

/// What all parts of one conversion share.
package final class StackConversion {
    let spec: StackSpec
    let estate: Estate
    package let files: StackFiles
    package let secrets: SecretTable
    package let faults: FaultList
    /// Faults of other files: the estate file's, environment files'.
    var otherFaults: [Fault] = []
    var otherNotes: [Note] = []
    var attachments: [Stack.Attachment] = []
    private let values: [String: Secret]
    private let places: Places
    private(set) var environment: [String: String] = [:]
    /// By the paths of the stack's Compose files.
    var projects: [String: Project] = [:]
    /// The files that services extend, each read once.
    var extendedFiles: [String: YAMLNode] = [:]
    /// Variables without a value; of a required one what the file says to that.
    package private(set) var missing: [String: String?] = [:]
    /// Sees the services once they are converted, also where they have faults.
    package var inspect: ([ServiceConversion]) -> Void = { _ in }

    package init(spec: StackSpec, estate: Estate, files: FileSource, secrets values: [String: Secret], places: Places) {
        self.spec = spec
        self.estate = estate
        self.values = values
        self.places = places
        faults = FaultList(file: spec.compose)
        self.files = StackFiles(files, of: spec, faults: faults)
        secrets = SecretTable(faults: faults)
    }

    /// Values for `${…}`: the estate's over those of `.env`; never the operator's own environment.
    func loadVariables() {
        let given = spec.environment.reduce(into: [:]) { $0[$1.name] = value(of: $1) }
        files.variables = given
        environment = variables(in: [Paths.join(Paths.directory(of: spec.compose), ".env")], under: given)
        environment["COMPOSE_PROJECT_NAME"] = environment["COMPOSE_PROJECT_NAME"] ?? spec.name
    }

    /// - Parameter given: these go before what the files say.
    func variables(in paths: [String], under given: [String: String]) -> [String: String] {
        var values: [String: String] = [:]
        for path in paths {
            do { read(environment: try files.text(path) ?? "", file: path, into: &values) { given[$0] } } catch {
                otherFaults.append(Fault(file: path, problem: error.problem, remedy: error.remedy))
            }
        }
        guard !values.isEmpty, faults.spend(given.count, of: .values, at: nil) else { return given }
        return values.merging(given) { $1 }
    }

    private func value(of variable: EnvironmentValue) -> String {
        switch variable.value {
        case .text(let text): return text
        case .secret(let reference):
            if let secret = values[reference.name] { return secrets.mark(reference.name, secret) }
            fault(
                inEstate: "env.\(variable.name)",
                "the secret `\(reference.name)` is not set",
                "run `trivet secret set \(reference.name)`"
            )
            return ""
        }
    }

    /// - Parameter cursor: where it is asked for: an included file has variables of its own.
    func variable(_ name: String, at cursor: Cursor) -> String? {
        (projects[cursor.position.file ?? ""]?.variables ?? environment)[name]
    }

    /// The value of a variable that is used without interpolation, and charged as that would.
    func copy(of name: String, at cursor: Cursor) -> String? {
        variable(name, at: cursor).map { faults.spend($0.utf8.count, of: .bytes, at: cursor.position) ? $0 : "" }
    }

    /// Adds what a file of variables sets.
    func read(
        environment text: String,
        file: String,
        isRaw: Bool = false,
        into values: inout [String: String],
        variables: @escaping (String) -> String?
    ) {
        let faults = FaultList(file: file, budget: faults.budget)
        let read = isRaw ? EnvironmentFile.readRaw : EnvironmentFile.read
        read(text, &values, faults, variables)
        otherFaults += faults.sorted
        otherNotes += faults.notes
    }

    /// A fault at the stack's part of the estate file.
    func fault(inEstate path: String, _ problem: String, _ remedy: String, missingFile: Fault.MissingFile? = nil) {
        guard faults.spend(1, of: .faults, at: nil) else { return }
        var fault = places.fault(at: "stacks.\(spec.name).\(path)", problem, remedy)
        fault.missingFile = missingFile
        otherFaults.append(fault)
    }

    /// A note at the stack's part of the estate file.
    func note(inEstate path: String, _ text: String) {
        otherNotes.append(places.note(at: "stacks.\(spec.name).\(path)", text))
    }

    /// A path of the Compose file as the estate's directory sees it.
    func beside(_ path: String, at cursor: Cursor) -> String {
        Paths.join(projects[cursor.position.file ?? ""]?.directory ?? Paths.directory(of: spec.compose), path)
    }

    /// What a file holds that the Compose file names; a fault at its name when there is none.
    func content(of path: String, namedBy cursor: Cursor, isText: Bool = true, isRequired: Bool = true) -> String? {
        do {
            if let text = try isText ? files.text(beside(path, at: cursor)) : files.read(beside(path, at: cursor)) {
                return text
            }
            guard isRequired else { return nil }
            let isAbsolute = Paths.isAbsolute(path)
            let missing = Fault.MissingFile(path: beside(path, at: cursor), mayBeOnHosts: isAbsolute)
            let remedy =
                isAbsolute
                ? "copy it beside the Compose file, and write its path from there"
                : "make it, or correct the path: it counts from the Compose file"
            cursor.report(Diagnosis(missing: missing, remedy: remedy))
        } catch {
            cursor.fault(error.problem, error.remedy)
        }
        return nil
    }
}

extension StackConversion {
    /// The values of a document with their variables in place; keys stay as they are, as in Compose.
    func interpolate(_ node: YAMLNode, path: String) -> YAMLNode {
        var node = node
        switch node.content {
        case .scalar(let text, _):
            let cursor = Cursor(node: node, path: path, faults: faults)
            let expanded = Interpolation(
                spend: { self.faults.spend($0, of: .bytes, at: cursor.position) },
                lookup: { self.variable($0, at: cursor) }
            ) { self.report($0, at: cursor) }
            .expand(text)
            // What a variable brought is a text, even when it is empty.
            if expanded != text { node.content = .scalar(expanded, plain: false) }
        case .list(let items):
            node.content = .list(items.enumerated().map { interpolate($1, path: "\(path)[\($0)]") })
        case .mapping(let entries):
            node.content = .mapping(
                entries.filter { !path.isEmpty || !$0.key.hasPrefix("x-") }.map { entry in
                    var entry = entry
                    // A file that stands in its mount is as it would be on a disk.
                    if entry.key == "content", node["target"] != nil { return entry }
                    entry.value = interpolate(entry.value, path: path.isEmpty ? entry.key : "\(path).\(entry.key)")
                    return entry
                }
            )
        }
        return node
    }

    private func report(_ problem: Interpolation.Problem, at cursor: Cursor) {
        switch problem {
        case .unset(let name):
            missing.updateValue(missing[name] ?? nil, forKey: name)
            let remedy =
                "write `env: { \(name): … }` for `\(spec.name)` in \(places.file), a default here: `${\(name):-…}`,"
                + " or `$$\(name)` when it is the container's own"
            cursor.fault("the variable `\(name)` is not set", remedy)
        case .required(let name, let message):
            missing[name] = message
            let words = message.isEmpty ? "" : ": \(message)"
            cursor.fault(
                "the variable `\(name)` is required\(words)",
                "write `env: { \(name): … }` for `\(spec.name)` in \(places.file)"
            )
        case .malformed(let text):
            cursor.fault("`\(text)` is no variable", "write `${NAME}`, or `$$` for a dollar sign")
        }
    }
}
