import Escaping
package import Estate
import Hosts
import Import
import Planning
import Trust
import Workspace

/// A new stack from `trivet add`, validated against the estate and ready to be written to its directory.
package struct AddedStack {
    package struct Grant: Codable {
        var service: String
        var privilege: Privilege
    }

    /// The privileges that the stack's services need. The operator must approve them.
    package private(set) var grants: [Grant] = []
    package private(set) var spec: StackSpec
    package private(set) var layout: StackLayout
    package private(set) var secrets: [String: Secret]
    package private(set) var remarks: [String] = []
    /// The matters that the operator must still settle.
    package private(set) var decisions: [String] = []
    private let database: AddedDatabase?
    /// The directories of the source that services mount or are built from, as absolute paths.
    private let sourceDirectories: [String]
    /// The directories that services mount, by their paths in the estate.
    private var mountedDirectories: [String] = []
    private let knownSecrets: KnownSecrets
    private var estateText = ""
    private let workspace: Workspace

    /// Validates the stack without writing anything, and throws all validation errors.
    init(_ addition: StackAddition, from source: AddSource, into workspace: Workspace, secrets known: [String: Secret])
        throws
    {
        spec = addition.spec
        database = addition.database
        sourceDirectories = source.directories.map { "/" + $0 }
        self.workspace = workspace
        if source.server != nil, let path = source.asked.filter(AddSource.isOutside).min() {
            throw Failure(
                .invalid,
                "the downloaded file refers to \(path) on this machine",
                next: "review the Compose file; if this is intended, download it and add the local copy"
            )
        }
        guard addition.faults.isEmpty else {
            throw InvalidEstate(faults: addition.faults.map { Self.named($0, at: source) })
        }
        secrets = addition.secrets
        knownSecrets = KnownSecrets(
            (Array(known.values) + addition.secrets.values).filter { !addition.exampleValues.contains($0.reveal()) },
            publicNames: addition.publicNames + [spec.name] + spec.routes.map(\.hostName)
        )
        layout = try StackLayout(addition, from: source, into: workspace)
        spec.compose = layout.placed(spec.compose)
        spec.overrides = spec.overrides?.map(layout.placed)
        spec.reads = layout.reads
        remarks = addition.remarks.map(knownSecrets.redacted)
        decisions = addition.decisions.unique.map(knownSecrets.redacted)
        describeSource(of: addition, source)
        extractSecrets(
            parsed: Set(addition.parsedFiles.map(layout.placed)),
            volumes: source.directories.map(layout.placed)
        )
        // Keep existing secrets, because the application's data may already use one from an earlier attempt.
        remarks += secrets.keys.filter { known[$0] != nil }.sorted().map { "the secret \($0) keeps its current value" }
        secrets = secrets.filter { known[$0.key] == nil }
        guard let text = EstateText.adding(spec, to: try workspace.text()) else {
            throw Failure(
                .invalid,
                "cannot find where to insert the stack in \(workspace.file)",
                next: "put `stacks:` on a line of its own in that file"
            )
        }
        estateText = try addingDatabase(to: addingRedirects(addition.redirects, to: text))
        let result = try check(known.merging(secrets) { old, _ in old }, source)
        grants = grants(in: result)
        let volumes: [DeployableVolume] = result.stacks.first { $0.name == addition.spec.name }?.volumes ?? []
        mountedDirectories = volumes.compactMap(\.seed)
    }

    /// Says where later edits belong.
    private mutating func describeSource(of addition: StackAddition, _ source: AddSource) {
        if let checkout = layout.checkout {
            remarks.append("the stack refers to \(checkout), so `trivet deploy \(spec.name)` deploys your edits there")
            for path in addition.written.keys.sorted() where path != addition.overridePath {
                remarks.append("\(layout.placed(path)) takes the place of /\(path)")
                guard let directory = source.directories.first(where: { Paths.isWithin(path, $0) }) else { continue }
                decisions.append(
                    "Mounts and builds of /\(directory) do not get \(layout.placed(path)). If the application opens that file "
                        + "itself, give its service the file with `env_file` or as a mount of its own."
                )
            }
        } else if source.origin(for: workspace) == .directory {
            remarks.append("the files in stacks/\(spec.name) are copies, so make later edits there")
        }
    }

    mutating func reportRepositories() async throws {
        let repositories = try await layout.omittedRepositories(mounting: mountedDirectories)
        guard !repositories.isEmpty else { return }
        decisions.append(
            "Git repositories are not copied with their directories: \(Self.summary(of: repositories)). If the application needs them, use `trivet volume copy`."
        )
    }

    private func addingRedirects(_ redirects: [String: RouteOptions], to text: String) throws -> String {
        guard let extended = EstateText.adding(redirects: redirects, to: text) else {
            throw Failure(
                .invalid,
                "cannot find where to insert the redirects in \(workspace.file)",
                next: "put `edge:` on a line of its own in that file, with its keys below it"
            )
        }
        return extended
    }

    private func addingDatabase(to text: String) throws -> String {
        guard let database else { return text }
        guard let extended = EstateText.adding(database: database, to: text) else {
            throw Failure(
                .invalid,
                "cannot find where to insert the database in \(workspace.file)",
                next: "put `\(database.path[0]):` on a line of its own in that file, with its keys below it"
            )
        }
        return extended
    }

    private static func named(_ fault: Fault, at source: AddSource) -> Fault {
        var fault = fault
        let prefix = "\(source.server ?? "")/"
        if fault.file != "trivet.yaml" { fault.file = prefix + fault.file }
        fault.prefixMissingFile(with: prefix)
        return fault
    }

    private mutating func extractSecrets(parsed: Set<String>, volumes: [String]) {
        var extraction = SecretExtraction(spec: spec, secrets: secrets)
        extraction.extractFromEnvironment(knownSecrets)
        for (path, content) in layout.files.sorted(by: { $0.key < $1.key }) {
            guard let text = String(validating: content, as: UTF8.self) else { continue }
            // Placeholders are not filled in a directory that becomes a volume.
            let keepsKeys = parsed.contains(path) || volumes.contains { Paths.isWithin(path, $0) }
            let rest = keepsKeys ? text : extraction.extractPrivateKeys(from: text)
            let extracted = extraction.extract(knownSecrets, from: rest, isParsed: parsed.contains(path))
            layout.files[path] = Array(extracted.utf8)
            if extracted != text { remarks.append("\(path) has a placeholder where the source has a secret") }
        }
        spec = extraction.spec
        secrets = extraction.secrets
    }

    /// Adds a remark about private keys in the copied directories. They must stay files, because the application may
    /// replace them in its volume.
    mutating func reportKeysInDirectories() async throws {
        let directories: [String] = layout.directories.values.map { "/" + $0 }
        let files = try await DirectorySearch.files(in: directories, containing: [PrivateKeyText.marker])
        guard !files.isEmpty else { return }
        remarks.append(
            "private keys in mounted directories are copied unencrypted, so do not commit the copies of \(Self.summary(of: files))"
        )
    }

    /// Names the files in mounted directories that may still use a replaced password.
    mutating func reportInDirectories(replaced passwords: [String]) async throws {
        let files = try await DirectorySearch.files(in: sourceDirectories, containing: passwords)
        guard !files.isEmpty else { return }
        decisions.append(
            "Mounted directories are deployed unchanged. Check whether these files use a replaced password: \(Self.summary(of: files))."
        )
    }

    private static func summary(of files: [String]) -> String {
        files.prefix(5).joined(separator: ", ").visible + (files.count > 5 ? " and \(files.count - 5) more" : "")
    }

    /// Throws if any file that is about to be written still contains the value of a secret.
    private func refuseRemainingSecrets() async throws {
        var contents = layout.files
        contents[workspace.file] = Array(EstateText.lines(of: spec).joined(separator: "\n").utf8)
        let files = contents.filter { !knownSecrets.matches(inBytes: $0.value).isEmpty }.keys.sorted()
        let inDirectories = try await DirectorySearch.files(
            in: layout.directories.values.map { "/" + $0 },
            containing: knownSecrets.distinctiveTexts
        )
        let problem = "it contains the value of a secret, which would be written to a plain file of the estate"
        let faults =
            files.map {
                Fault(file: $0, problem: problem, remedy: "remove the value from the source, or choose another secret")
            }
            + inDirectories.map {
                Fault(
                    file: $0,
                    problem: problem,
                    remedy: "move it out of the source, and later into the volume with `trivet volume copy`"
                )
            }
        guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
    }

    private func check(_ secrets: [String: Secret], _ source: AddSource) throws -> CheckResult {
        for (path, content) in layout.files.sorted(by: { $0.key < $1.key })
        where try workspace.files.read(path) ?? content != content {
            throw Failure(
                .invalid,
                "\(path) already exists with different contents",
                next: "move it away, or choose another `--name`"
            )
        }
        let before = try workspace.check(secrets: secrets).faults.map { [$0.file, $0.path, $0.problem] }
        let result = EstateCheck.check(
            estateText: estateText,
            file: workspace.file,
            files: layout.preview(with: source),
            secretNames: Set(secrets.keys),
            values: secrets
        )
        let faults = result.faults.filter { !before.contains([$0.file, $0.path, $0.problem]) }
        guard faults.isEmpty else { throw InvalidEstate(faults: faults) }
        return result
    }

    private func grants(in result: CheckResult) -> [Grant] {
        let services = result.stacks.first { $0.name == spec.name }?.services ?? []
        let own = result.secretUses.filter { $0.path.hasPrefix("stacks.\(spec.name).") }
        let ownDatabase = database.map { ($0.path + ["password"]).joined(separator: ".") }
        let others = Set(result.secretUses.filter { !own.contains($0) && $0.path != ownDatabase }.map(\.name))
        let shared = own.map(\.name).filter(others.contains).map { Privilege(.estateSecret, $0) }
        return services.flatMap { service in
            (service.privileges + shared).map { Grant(service: service.name, privilege: $0) }
        }
    }

    /// Writes the stack's files and secrets. The estate file comes last, so that an interrupted command can be rerun.
    func write() async throws {
        try await refuseRemainingSecrets()
        try await layout.write()
        if !secrets.isEmpty { try await workspace.store.update { $0.merge(secrets) { old, _ in old } } }
        try workspace.write(estateText)
    }
}
