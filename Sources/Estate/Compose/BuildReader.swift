import Escaping

/// Reads the `build` section of a service.
struct BuildReader {
    /// The place of a build's files, relative to the estate's directory.
    struct Location {
        var context: String
        /// The Dockerfile, or nil if the section has `dockerfile_inline`.
        var dockerfile: String?
    }

    private static let read = [
        "args", "context", "dockerfile", "dockerfile_inline", "labels", "network", "no_cache", "pull", "secrets",
        "target",
    ]
    private static let ignored: [String: String] = [
        "cache_from": ownCache, "cache_to": ownCache, "isolation": "it is for Windows",
        "platforms": "the image is built for the hosts' own platform", "provenance": noAttestations,
        "sbom": noAttestations, "tags": "Trivet derives the tag from the build's files",
    ]
    private static let refused: [String: String] = [
        "additional_contexts": "move those files into the context, or name the image in `FROM`",
        "entitlements": unprivileged, "privileged": unprivileged, "extra_hosts": elsewhere, "shm_size": elsewhere,
        "ulimits": elsewhere, "ssh": "pass a deploy key under `secrets`, and use `RUN --mount=type=secret`",
    ]
    private static let ownCache = "the building host keeps its own cache"
    private static let noAttestations = "Trivet stores no attestations"
    private static let unprivileged = "remove it; a build gets no privileges on a host"
    private static let elsewhere = "remove it, or build the image elsewhere and set `image`"

    let cursor: Cursor
    /// The service's name in its own file, whose directory is the default context.
    let service: Cursor
    let stack: StackConversion
    let parts: StackParts

    /// Finds the context and the Dockerfile, and checks that the stack may read them. It records no error.
    func locate() throws(BuildProblem) -> Location {
        let node = cursor.node
        let path: YAMLNode? = cursor.isMapping ? node["context"] : node
        let written: String = path?.text ?? "."
        guard !written.containsBytes("://"), !written.hasBytePrefix("git@") else {
            throw .refused(
                FileRefusal(
                    "Trivet builds only from a directory, and `\(written)` is an address",
                    "clone it into the stack's directory, for example as a Git submodule"
                )
            )
        }
        // The section may be merged from several files, and the context is relative to the one that names it.
        let origin = path.map { Cursor(node: $0, path: cursor.path, faults: cursor.faults) } ?? service
        let context = stack.resolvePath(written, at: origin)
        do { try stack.files.admitForBuild(context) } catch { throw .refused(error) }
        guard (try? stack.files.isDirectory(context)) == true else {
            throw .missing(FileRefusal("there is no directory `\(context)` to build from", missingRemedy))
        }
        try refuseOtherStacks(in: context)
        try admitIgnoreFile(Paths.join(context, ".dockerignore"))
        guard node["dockerfile_inline"] == nil else { return Location(context: context) }
        let names: [String] = node["dockerfile"]?.text.map { [$0] } ?? ["Dockerfile", "Containerfile"]
        for file in names.map({ Paths.join(context, $0) }) {
            do { try stack.files.admitForBuild(file) } catch { throw .refused(error) }
            guard stack.files.hasFile(file) else { continue }
            try admitIgnoreFile("\(file).dockerignore")
            return Location(context: context, dockerfile: file)
        }
        throw .missing(FileRefusal("there is no file `\(Paths.join(context, names[0]))`", missingRemedy))
    }

    /// The builder receives the content of an ignore file, so a link must not lead to another of the operator's files.
    private func admitIgnoreFile(_ path: String) throws(BuildProblem) {
        do { try stack.files.admitForBuild(ifPresent: path) } catch { throw .refused(error) }
    }

    /// Keeps the files of other stacks, which may hold passwords, out of an image. The stack's `reads` can allow them.
    private func refuseOtherStacks(in context: String) throws(BuildProblem) {
        let others = stack.estate.stacks.filter { $0.compose != stack.spec.compose && !$0.compose.isEmpty }
        guard stack.spec.reads == nil, !stack.isBeingAdded,
            let other = others.first(where: { Paths.isWithin(Paths.join("", $0.compose), context) })
        else { return }
        let shown = context.isEmpty ? "." : context
        throw .refused(
            FileRefusal(
                "the context `\(shown)` contains the files of the stack `\(other.name)`",
                "give the source code a directory of its own, or set `reads: [\(shown)]` for `\(stack.spec.name)` in the estate file"
            )
        )
    }

    /// Returns the first error in the settings, without recording it.
    func firstFault(at location: Location) -> FileRefusal? {
        let faults = FaultList(file: "")
        let quiet = Cursor(node: cursor.node, path: cursor.path, faults: faults)
        _ = BuildReader(cursor: quiet, service: service, stack: stack, parts: parts).settings(at: location)
        return faults.sorted.first.map { FileRefusal($0.problem, $0.remedy) }
    }

    private var missingRemedy: String {
        stack.isBeingAdded
            ? "add the application from a local copy of its whole source code, or set `image` and remove `build`"
            : "create it, or correct `context` and `dockerfile`. The context is relative to the Compose file"
    }

    /// Reads the settings, and records their errors.
    func settings(at location: Location) -> ServiceBuild {
        var build = ServiceBuild(context: location.context, dockerfile: location.dockerfile)
        guard cursor.isMapping, let mapping = cursor.mapping("`build: { context: ./app }`") else {
            _ = cursor.text("a directory, such as `build: ./app`")
            return build
        }
        checkKeys(of: mapping)
        build.inlineDockerfile = mapping["dockerfile_inline"]?.text("a Dockerfile's text").map {
            stack.secrets.seal($0)
        }
        build.arguments = mapping["args"].map(arguments) ?? [:]
        build.secrets = mapping["secrets"].map(secrets) ?? [:]
        build.options = options(mapping)
        return build
    }

    private func checkKeys(of mapping: MappingCursor) {
        for entry in mapping.given where !Self.read.contains(entry.key) {
            if let reason = Self.ignored[entry.key] {
                entry.name.note("ignored: \(reason)")
            } else if let remedy = Self.refused[entry.key] {
                entry.name.fault("Trivet cannot build with `\(entry.key)`", remedy)
            } else {
                entry.name.fault("unknown key `\(entry.key)`", Spelling.remedy(for: entry.key, among: Self.read))
            }
        }
        for key in ["context", "dockerfile"] { _ = mapping[key]?.text("a path") }
        if mapping["dockerfile"] != nil {
            mapping["dockerfile_inline"]?.fault("the build has two Dockerfiles", "remove `dockerfile` or this key")
        }
    }

    private func options(_ mapping: MappingCursor) -> [String] {
        var options: [String] = []
        if let target = mapping["target"]?.text("the name of a stage") { options.append("--target=\(target)") }
        for (name, value) in (mapping["labels"]?.pairs() ?? [:]).sorted(by: { $0.key < $1.key }) {
            options.append("--label=\(name)=\(value ?? "")")
        }
        if mapping["pull"]?.flag() == true { options.append("--pull") }
        if mapping["no_cache"]?.flag() == true { options.append("--no-cache") }
        let network = mapping["network"]?.text(
            "`default` or `none`",
            where: { ["default", "none"].contains($0) },
            { "a build cannot use the network `\($0)`" }
        )
        if let network { options.append("--network=\(network)") }
        if options.contains(where: { stack.secrets.seal($0).hasSecrets }) {
            cursor.fault("a secret cannot be part of a label or a target", "pass it under `secrets`")
        }
        return options
    }

    /// As in Compose, an argument without a value takes that of the variable, and is left out if there is none.
    private func arguments(_ cursor: Cursor) -> [String: String] {
        var arguments: [String: String] = [:]
        for (name, written) in (cursor.pairs() ?? [:]).sorted(by: { $0.key < $1.key }) {
            guard let value = written ?? stack.copy(of: name, at: cursor) else { continue }
            guard !stack.secrets.seal("\(name)=\(value)").hasSecrets else {
                let remedy = "pass it under `secrets`, and read it with `RUN --mount=type=secret`"
                cursor.fault("`\(name)` contains a secret, which the image's history would show", remedy)
                continue
            }
            arguments[name] = value
        }
        return arguments
    }

    private func secrets(_ cursor: Cursor) -> [String: SealedText] {
        var contents: [String: SealedText] = [:]
        let ownership = ["uid", "gid", "mode"]
        let known = ["source", "target"] + ownership
        for item in cursor.list("a list of secrets, such as `[npm_token]`") ?? [] {
            let mapping = item.isMapping ? item.mapping("`{ source: npm_token }`", known: known) : nil
            for key in ownership {
                mapping?[key]?.note("ignored: BuildKit takes `\(key)` only from `RUN --mount=type=secret`")
            }
            let source = mapping.map { $0.require("source", "name a secret of this file") } ?? item
            guard let name = source?.text("the name of a secret") else { continue }
            let id = mapping?["target"]?.text("an ID", as: "a valid ID", where: Names.isCompose) ?? name
            let path = "\(StackConversion.AttachmentKind.secret.folder)/\(name)"
            if let attachment = stack.attachments.first(where: { $0.path == path }) {
                contents[id] = attachment.content
            } else if parts.secrets[name] == nil || parts.secrets[name]?["external"] != nil {
                item.fault(
                    "the file declares no content for the secret `\(name)`",
                    "add it under the top-level `secrets`, with `environment` or `file`"
                )
            }
        }
        return contents
    }
}

/// The reason why a `build` section leads to no files.
enum BuildProblem: Error {
    case missing(FileRefusal)
    case refused(FileRefusal)

    var refusal: FileRefusal {
        switch self {
        case .missing(let refusal), .refused(let refusal): refusal
        }
    }
}
