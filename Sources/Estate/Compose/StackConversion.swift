import Escaping

/// Converts one stack from Compose to Swarm format, and holds the state that the conversion steps share.
package final class StackConversion {
    let spec: StackSpec
    let estate: Estate
    package let files: StackFiles
    package let secrets: SecretTable
    package let faults: FaultList
    /// The errors in files other than the Compose files, such as the estate file and env files.
    var otherFaults: [Fault] = []
    var otherNotes: [Note] = []
    var attachments: [Stack.Attachment] = []
    private let values: [String: Secret]
    private let places: KeyPositions
    private(set) var environment: [String: String] = [:]
    /// The base directory and variables of each Compose file, keyed by its path.
    var projects: [String: Project] = [:]
    /// A cache of the files that `extends` refers to, keyed by path.
    var extendedFiles: [String: YAMLNode] = [:]
    /// The variables that are referenced but not set. A required variable maps to the message from `${NAME:?message}`.
    package private(set) var missing: [String: String?] = [:]
    /// Whether the stack is new to the estate, so that no host can have its images yet.
    package var isBeingAdded = false
    /// A callback that receives the converted services, even if they have errors.
    package var inspect: ([ServiceConversion]) -> Void = { _ in }

    package init(
        spec: StackSpec,
        estate: Estate,
        files: FileSource,
        secrets values: [String: Secret],
        places: KeyPositions
    ) {
        self.spec = spec
        self.estate = estate
        self.values = values
        self.places = places
        faults = FaultList(file: spec.compose)
        self.files = StackFiles(files, of: spec, faults: faults)
        secrets = SecretTable(faults: faults)
    }

    /// Loads the values for `${…}` from `.env` and from the estate file, which takes precedence. The operator's shell
    /// environment is never used.
    func loadVariables() {
        let given = spec.environment.reduce(into: [:]) { $0[$1.name] = value(of: $1) }
        files.variables = given
        environment = variables(in: [Paths.join(Paths.directory(of: spec.compose), ".env")], under: given)
        environment["COMPOSE_PROJECT_NAME"] = environment["COMPOSE_PROJECT_NAME"] ?? spec.name
    }

    /// Reads the variables of several env files. The values in `given` override them.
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

    /// Looks up a variable for the file that contains `cursor`, since each included file has its own variables.
    func variable(_ name: String, at cursor: Cursor) -> String? {
        (projects[cursor.position.file ?? ""]?.variables ?? environment)[name]
    }

    /// Looks up a variable that the Compose file uses by name instead of through `${…}`, and counts its value towards
    /// the stack's size limit.
    func copy(of name: String, at cursor: Cursor) -> String? {
        variable(name, at: cursor).map { faults.spend($0.utf8.count, of: .bytes, at: cursor.position) ? $0 : "" }
    }

    /// Parses an env file into `values` and records its errors and notes.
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

    /// Records an error at a key under this stack's entry in the estate file.
    func fault(inEstate path: String, _ problem: String, _ remedy: String, missingFile: Fault.MissingFile? = nil) {
        guard faults.spend(1, of: .faults, at: nil) else { return }
        var fault = places.fault(at: "stacks.\(spec.name).\(path)", problem, remedy)
        fault.missingFile = missingFile
        otherFaults.append(fault)
    }

    /// Records a note at a key under this stack's entry in the estate file.
    func note(inEstate path: String, _ text: String, level: Note.Level = .note) {
        otherNotes.append(places.note(at: "stacks.\(spec.name).\(path)", text, level: level))
    }

    /// Converts a path that is relative to a Compose file to one that is relative to the estate's directory.
    func resolvePath(_ path: String, at cursor: Cursor) -> String {
        Paths.join(projects[cursor.position.file ?? ""]?.directory ?? Paths.directory(of: spec.compose), path)
    }

    /// Reads a text file that the Compose file refers to. If a required file is missing, records an error at the
    /// reference.
    func content(of path: String, namedBy cursor: Cursor, isRequired: Bool = true) -> String? {
        loadFile(path, namedBy: cursor, isRequired: isRequired, with: files.text)
    }

    /// Reads a file that becomes a config or secret. If it is missing, records an error at the reference.
    func bytes(of path: String, namedBy cursor: Cursor) -> [UInt8]? {
        loadFile(path, namedBy: cursor, isRequired: true, with: files.read)
    }

    private func loadFile<Content>(
        _ path: String,
        namedBy cursor: Cursor,
        isRequired: Bool,
        with reader: (String) throws(FileRefusal) -> Content?
    ) -> Content? {
        do {
            if let found = try reader(resolvePath(path, at: cursor)) { return found }
            guard isRequired else { return nil }
            let isAbsolute = Paths.isAbsolute(path)
            let missing = Fault.MissingFile(path: resolvePath(path, at: cursor), mayBeOnHosts: isAbsolute)
            let remedy =
                isAbsolute
                ? "copy it next to the Compose file, and use a relative path"
                : "create the file, or correct the path, which is relative to the Compose file"
            cursor.report(Diagnosis(missing: missing, remedy: remedy))
        } catch {
            cursor.fault(error.problem, error.remedy)
        }
        return nil
    }
}

extension StackConversion {
    /// Expands variables in all values of a document. As in Compose, keys are not expanded.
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
            // Mark the expanded value as quoted, so that an empty result is a string instead of null.
            if expanded != text { node.content = .scalar(expanded, plain: false) }
        case .list(let items):
            node.content = .list(items.enumerated().map { interpolate($1, path: "\(path)[\($0)]") })
        case .mapping(let entries):
            node.content = .mapping(
                entries.filter { !path.isEmpty || !$0.key.hasPrefix("x-") }.map { entry in
                    var entry = entry
                    // Do not expand variables in a mount's inline `content`, because they would not be expanded in a
                    // mounted file either.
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
                "set `env: { \(name): … }` for `\(spec.name)` in \(places.file), give it a default with `${\(name):-…}`,"
                + " or use `$$\(name)` if the container should expand it"
            cursor.fault("the variable `\(name)` is not set", remedy)
        case .required(let name, let message):
            missing[name] = message
            let words = message.isEmpty ? "" : ": \(message)"
            cursor.fault(
                "the variable `\(name)` is required\(words)",
                "set `env: { \(name): … }` for `\(spec.name)` in \(places.file)"
            )
        case .malformed(let text):
            cursor.fault("`\(text)` is not a valid variable reference", "use `${NAME}`, or `$$` for a dollar sign")
        }
    }
}
