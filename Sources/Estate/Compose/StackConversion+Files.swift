import Escaping

/// Merges a stack's Compose files into one document, resolving `include` and `extends`.
extension StackConversion {
    /// The base directory for a Compose file's relative paths, and the variables that it can use.
    struct Project {
        var directory: String
        var variables: [String: String]
    }

    /// The file names that `docker compose up` looks for, in order of preference.
    package static let usualNames = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]

    /// Loads and merges the stack's Compose files. Returns nil if one cannot be read.
    func document() -> YAMLNode? {
        let project = Project(directory: Paths.directory(of: spec.compose), variables: environment)
        let found = spec.overrides == nil ? Self.override(of: spec.compose, exists: files.hasFile) : nil
        if let found {
            note(
                inEstate: "compose",
                "`\(found)` is merged automatically, as with `docker compose up`; set `compose: [\(spec.compose)]` to leave it out"
            )
        }
        return merged([spec.compose] + (spec.overrides ?? found.map { [$0] } ?? []), project, within: []) { diagnosis in
            self.fault(inEstate: "compose", diagnosis.problem, diagnosis.remedy, missingFile: diagnosis.missingFile)
        }
    }

    package static func override(of path: String, exists: (String) -> Bool) -> String? {
        guard usualNames.contains(Paths.name(of: path)) else { return nil }
        return [
            "compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
            "docker-compose.override.yaml",
        ]
        .map { Paths.join(Paths.directory(of: path), $0) }.first(where: exists)
    }

    /// Loads Compose files and merges them in order.
    ///
    /// - Parameter within: the chain of including files, used to detect cycles.
    private func merged(_ paths: [String], _ project: Project, within: [String], report: (Diagnosis) -> Void)
        -> YAMLNode?
    {
        var anchors: [String: YAMLNode] = [:]
        var whole: YAMLNode?
        var isWhole = true
        for path in paths where path == paths.first || !hasCommentsOnly(path) {
            guard var file = load(path, project, anchors: &anchors, isOfEstate: within.isEmpty, report: report) else {
                isWhole = false
                continue
            }
            var services = file["services"]
            guard faults.check(services?.entries.count ?? 0, against: .services, at: services?.position) else {
                return nil
            }
            for service in services?.entries ?? [] where service.value["extends"] != nil {
                services?.set(service.key, to: extended(service.key, of: file, project, through: []))
            }
            file.set("services", to: services)
            whole = ComposeMerge.merge(whole, including(file, project, within: within + [path]))
        }
        return isWhole ? whole : nil
    }

    private func hasCommentsOnly(_ path: String) -> Bool {
        (try? files.text(path))?.split(whereSeparator: \.isNewline).allSatisfy {
            $0.first { !$0.isWhitespace } ?? "#" == "#"
        } ?? false
    }

    private func load(
        _ path: String,
        _ project: Project,
        anchors: inout [String: YAMLNode],
        isOfEstate: Bool = false,
        report: (Diagnosis) -> Void
    ) -> YAMLNode? {
        guard faults.spend(1, of: .composeFiles, at: nil) else { return nil }
        do {
            guard let text = try files.text(path) else {
                let remedy =
                    "create the file, or correct the path, which is relative to the \(isOfEstate ? "estate" : "Compose") file"
                report(Diagnosis(missing: .init(path: path), remedy: remedy))
                return nil
            }
            let own = FaultList(file: path, budget: faults.budget)
            defer { faults.add(own) }
            projects[path] = projects[path] ?? project
            guard let root = YAMLText.read(text, faults: own, anchors: &anchors) else { return nil }
            guard !DiscourseLauncher.isDefinition(root) else {
                own.add(
                    "this is a file for Discourse's launcher, not a Compose file",
                    "build an image from it and run that image, as in \(DiscourseLauncher.guide)",
                    at: root.position
                )
                return nil
            }
            return interpolate(root, path: "")
        } catch {
            report(Diagnosis(problem: error.problem, remedy: error.remedy))
            return nil
        }
    }

    /// Resolves a service's `extends` by merging the service over its base. On an error, the `extends` key is left in
    /// place.
    private func extended(_ name: String, of file: YAMLNode, _ project: Project, through: [Position]) -> YAMLNode? {
        guard var service = file["services"]?[name], let node = service["extends"] else {
            return file["services"]?[name]
        }
        let cursor = Cursor(node: node, path: "services.\(name).extends", faults: faults)
        let example = "`extends: { file: common.yaml, service: web }`"
        let mapping = cursor.isMapping ? cursor.mapping(example, known: ["file", "service"]) : nil
        guard let other = (cursor.isMapping ? mapping?.require("service", "add \(example)") : cursor)?.text(example)
        else { return service }
        guard !through.contains(node.position), through.count < 30 else {
            cursor.fault("the service `\(name)` extends itself", "remove one `extends` to break the cycle")
            return service
        }
        var source = file
        var project = project
        if let named = mapping?["file"], let path = named.text(example).map({ Paths.join(project.directory, $0) }) {
            var anchors: [String: YAMLNode] = [:]
            project.directory = Paths.directory(of: path)
            guard let loaded = extendedFiles[path] ?? load(path, project, anchors: &anchors, report: named.report)
            else {
                return service
            }
            extendedFiles[path] = loaded
            source = loaded
        }
        guard let base = extended(other, of: source, project, through: through + [node.position]) else {
            cursor.fault(
                "there is no service `\(other)` to extend",
                Spelling.remedy(for: other, among: source["services"]?.entries.map(\.key) ?? [])
            )
            return service
        }
        guard faults.spend(base.size, at: node.position) else { return service }
        service.set("extends", to: nil)
        return ComposeMerge.merge(base, service, at: ["services", name])
    }

    /// Resolves a file's `include` by merging the file over the included ones. Each included file has its own base
    /// directory and `.env`.
    private func including(_ file: YAMLNode, _ project: Project, within: [String]) -> YAMLNode {
        guard let node = file["include"], !node.isNull else { return file }
        var whole: YAMLNode?
        for item in Cursor(node: node, path: "include", faults: faults).list("a list of files") ?? [] {
            let mapping =
                item.isMapping
                ? item.mapping("`{ path: other.yaml }`", known: ["path", "project_directory", "env_file"]) : nil
            func paths(_ cursor: Cursor?) -> [String] {
                (cursor?.value(.textsAsList)?.items ?? []).compactMap(\.text).map { Paths.join(project.directory, $0) }
            }
            let named = paths(item.isMapping ? mapping?.require("path", "add `path: other.yaml`") : item)
            guard let first = named.first else { continue }
            guard !named.contains(where: within.contains), within.count < 30 else {
                item.fault("the file `\(first)` includes itself", "remove one `include` to break the cycle")
                continue
            }
            let directory = paths(mapping?["project_directory"]).first ?? Paths.directory(of: first)
            let given = paths(mapping?["env_file"])
            for path in given.unique where (try? files.text(path)) == nil && !files.hasFile(path) {
                item.report(Diagnosis(missing: .init(path: path), remedy: "create the file, or correct the path"))
            }
            let own = Project(
                directory: directory,
                variables: variables(
                    in: given.isEmpty ? [Paths.join(directory, ".env")] : given,
                    under: project.variables
                )
            )
            guard let included = merged(named, own, within: within, report: item.report) else { continue }
            // Skip services that are already present because two files include the same file.
            var fresh = included
            var services = included["services"]
            for service in services?.entries ?? []
            where whole?["services"]?[service.key]?.position == service.value.position {
                services?.set(service.key, to: nil)
            }
            fresh.set("services", to: services)
            whole = ComposeMerge.merge(whole, fresh)
            guard faults.check(whole?["services"]?.entries.count ?? 0, against: .services, at: item.position) else {
                break
            }
        }
        return whole.flatMap { ComposeMerge.merge($0, file) } ?? file
    }
}
