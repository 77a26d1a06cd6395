import Escaping
import Estate

/// Reuses an application's original Compose files, adding one override file for images, volumes and ports.
extension Application {
    /// Returns a version of the application that uses its original Compose files, or nil if they do not match the
    /// running containers exactly.
    ///
    /// - Parameter generated: the Compose document that was generated from the running containers.
    func withOwnFiles(_ services: [OldService], _ generated: YAMLValue, _ old: OldServer, _ estate: Estate)
        -> Application?
    {
        let ofPortainer = old.files.keys.filter { $0.containsBytes("/compose/") && $0.hasSuffix("ml") }.sorted().map {
            [$0]
        }
        guard let wanted = normalisedServices(in: estate, running: services) else { return nil }
        // Collect the passwords, to check that none remains in the copied Compose files. One that is quoted or part of
        // a longer value may have been missed, and the files are then not reused.
        let passwords = services.flatMap { $0.environment.filter(OldSecrets.isSecret).values }.filter { $0.count > 8 }
        let overrides = "# Overrides for this estate.\n" + Self.overrides(services, generated, wanted).block
        for paths in [services[0].composeFiles] + ofPortainer {
            guard !paths.isEmpty, paths.allSatisfy({ old.text("file", $0) != nil && Self.isComposeName($0) }) else {
                continue
            }
            var own = self
            own.copy(paths, from: old)
            let copies = own.files.filter { files[$0.key] != $0.value }.values
            guard !copies.contains(where: { text in passwords.contains(where: text.containsBytes) }) else { continue }
            own.files["here.yaml"] = overrides
            let all = (paths.map(Paths.name) + ["here.yaml"]).map { "stacks/\(name)/\($0)" }
            own.spec.compose = all[0]
            own.spec.overrides = Array(all.dropFirst())
            own.origin = paths.joined(separator: ", ")
            if own.normalisedServices(in: estate, running: services) == wanted { return own }
        }
        return nil
    }

    private static func isComposeName(_ path: String) -> Bool {
        [".yml", ".yaml"].contains(where: path.hasByteSuffix) && !Names.isProjectMarkerFile(path)
    }

    /// Copies the Compose files and the env files next to them, replacing passwords with variable references.
    private mutating func copy(_ paths: [String], from old: OldServer) {
        files["compose.yaml"] = nil
        let beside = old.files.filter {
            Paths.directory(of: $0.key) == Paths.directory(of: paths[0]) && $0.key.hasSuffix(".env")
        }
        for path in beside.keys.sorted() {
            guard let text = try? TextFile.decode(old.bytes("file", path) ?? [], named: path) else { continue }
            let variables = EnvironmentFile.variables(in: text).sorted(by: <)
            let plain = variables.filter { !$0.value.isEmpty && !OldSecrets.isSecret($0.key, $0.value) }.map(\.key)
            if !plain.isEmpty {
                note(
                    "stacks/\(name)/\(Paths.name(of: path)) holds \(plain.joined(separator: ", ")) in plain text; "
                        + "check that none is a secret before you commit the file"
                )
            }
            files[Paths.name(of: path)] = variables.map { key, value in
                OldSecrets.isSecret(key, value)
                    ? "\(key)=${\(variable(key, holding: value))}\n" : "\(key)=\(Quote.environmentValue(value))\n"
            }.joined()
        }
        for path in paths {
            files[Paths.name(of: path)] = old.files[path]?.splitBytes(at: "\n", keepingEmpty: true).map(hiding).joined(
                separator: "\n"
            )
        }
    }

    private static func overrides(
        _ services: [OldService],
        _ generated: YAMLValue,
        _ wanted: [String: NormalisedService]
    )
        -> YAMLValue
    {
        var changes = generated
        for key in ["volumes", "configs", "secrets"] {
            changes[key] = generated[key].map { .tagged(.override, $0) }
        }
        for service in services {
            let keys = generated["services"]?[service.name] ?? .mapping([])
            var change = YAMLValue.mapping(keys.entries.filter { ["image", "stop_grace_period"].contains($0.key) })
            if service.localImage != nil { change["build"] = .tagged(.reset, .null) }
            for key in ["volumes", "ports", "configs", "secrets"] {
                change[key] = keys[key].map { .tagged(.override, $0) }
            }
            if !service.ports.isEmpty { change.setDefault("ports", .tagged(.reset, .list([]))) }
            if !service.mounts.isEmpty { change.setDefault("volumes", .tagged(.reset, .list([]))) }
            for entry in keys["environment"]?.entries ?? []
            where wanted[service.name]?.environment[entry.key] != service.environment[entry.key].map(Escape.dollars) {
                change.set(["environment", entry.key], to: entry.value)
            }
            changes["services"]?[service.name] = change
        }
        return changes
    }

    /// Returns the normalised configuration of each service, or nil if the application's files have errors.
    private func normalisedServices(in estate: Estate, running: [OldService]) -> [String: NormalisedService]? {
        var fitted = self
        fitted.fit(to: estate)
        return fitted.read(in: estate).stack.flatMap { NormalisedService.all(of: $0, running: running, in: estate) }
    }
}
