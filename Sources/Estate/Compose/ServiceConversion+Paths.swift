import Escaping

/// Paths beside the Compose file are on the operator's machine: a file becomes a config, and a directory a volume.
extension ServiceConversion {
    private static let fileEndings: Set<Substring> = [
        "cfg", "cnf", "conf", "crt", "css", "env", "html", "ini", "js", "json", "key", "pem", "php", "properties", "py",
        "sh", "sql", "toml", "txt", "xml", "yaml", "yml",
    ]

    /// Nil for a file, and after a fault.
    func volume(for source: String, at target: String, _ isReadOnly: Bool, _ cursor: Cursor) -> String? {
        let path = stack.beside(source, at: cursor)
        let isDirectory: Bool
        do { isDirectory = try stack.files.isDirectory(path) } catch {
            cursor.fault(error.problem, error.remedy)
            return nil
        }
        guard isDirectory || !Self.looksLikeFile(path) && !stack.files.hasFile(path) else {
            if let content = stack.content(of: source, namedBy: cursor, isText: false) {
                addConfig(content, named: source, at: target, isReadOnly: isReadOnly, cursor)
            }
            return nil
        }
        let name = stack.name(of: path)
        guard parts.directories[name] != path else { return name }
        guard parts.volumes.rendered[name] == nil else {
            cursor.fault(
                "`\(source)` would be the volume `\(name)`, and there is another of this name",
                "rename the directory"
            )
            return nil
        }
        let below = "\(path)/"
        let nested = parts.directories.values.filter {
            $0.hasBytePrefix(below) || path.hasBytePrefix($0) && Paths.isWithin(path, $0)
        }
        for other in nested.sorted() {
            cursor.note("`\(path)` and `\(other)` are two volumes here: neither shows what is written to the other")
        }
        declare(name, for: source, seed: isDirectory ? path : nil, cursor)
        parts.directories[name] = path
        return name
    }

    /// Compose would make an empty directory of a file that is missing.
    private static func looksLikeFile(_ path: String) -> Bool {
        let name = Paths.name(of: path)
        return name == "Caddyfile" || name.contains(".") && fileEndings.contains(name.split(separator: ".").last ?? "")
    }

    private func declare(_ name: String, for source: String, seed: String?, _ cursor: Cursor) {
        let spec = stack.spec.volumes.first { $0.name == name } ?? VolumeSpec(name: name)
        stack.noteLimits(spec)
        var volume = DeployableVolume(
            name: "\(stack.spec.name)_\(name)",
            quota: spec.quota,
            exclusive: spec.exclusive,
            snapshots: spec.snapshots
        )
        volume.seed = seed.map { $0.isEmpty ? "." : $0 }
        volume.owner = output["user"]?.text.flatMap {
            !$0.isEmpty && $0.utf8.allSatisfy { Names.isDigit($0) || $0 == UInt8(ascii: ":") } ? $0 : nil
        }
        parts.volumes.own[name] = volume
        parts.volumes.rendered[name] = .texts(["driver": StackConversion.driver])
        parts.remarks.insert("\(source) is the volume \(volume.name)")
        let filling = volume.seed.map {
            "filled from the directory when it is made; later by `trivet volume copy \(volume.name) --from \(Quote.shell($0))`"
        }
        cursor.note("made the volume `\(volume.name)`, \(filling ?? "which begins empty")")
        if stack.estate.storage.engine == .directory, stack.estate.hosts.count > 1 {
            cursor.note("each host has its own files: they do not follow the service")
        }
    }

    func addConfig(_ content: String, named source: String, at target: String, isReadOnly: Bool, _ cursor: Cursor) {
        // Swarm takes no empty config.
        let content = content.isEmpty && Self.looksLikeFile(source) ? "\n" : content
        let sealed = stack.secrets.seal(content)
        let bytes = FileText.bytes(of: sealed.reveal())
        guard stack.faults.spend(bytes.count, of: .attachedBytes, at: cursor.position) else { return }
        guard (1..<StackConversion.AttachmentKind.config.limit).contains(bytes.count) else {
            return cursor.fault(
                "`\(source)` is \(bytes.isEmpty ? "empty" : "too large"): a single file becomes a config, which has 1 byte to 1000 KiB and is read-only",
                "mount its directory instead, which becomes a volume"
            )
        }
        let key = "\(stack.name(of: stack.beside(source, at: cursor)))_\(stack.secrets.digest(of: content, length: 12))"
        if parts.configs[key] == nil {
            stack.attachments.append(Stack.Attachment(path: "configs/\(key)", content: sealed))
            let name = "\(stack.spec.name)_\(key.suffix(62 - min(40, stack.spec.name.count)))"
            parts.configs[key] = .texts(["name": name, "file": "./configs/\(key)"])
        }
        // By its content: a file that was downloaded or recovered has lost its mode.
        let isProgram = bytes.starts(with: "#!".utf8) || bytes.starts(with: "\u{7f}ELF".utf8)
        var config = YAMLValue.texts(["source": key, "target": target])
        config["mode"] = .number(String(isProgram ? 0o555 : 0o444))
        fileMounts.append(config)
        usedConfigs.insert(key)
        parts.remarks.insert("\(source) is a config")
        cursor.note(
            "made a config: a change of the file is deployed"
                + (isReadOnly ? "" : ", and the service cannot write to it")
        )
    }
}

extension StackConversion {
    /// `data-db` for `./data/db`, wherever the Compose file lies.
    fileprivate func name(of path: String) -> String {
        let slug = Paths.slug(
            String(Paths.rest(of: path, behind: Paths.join(Paths.directory(of: spec.compose), "")).suffix(60))
        )
        return slug.isEmpty ? "files" : slug
    }

    /// A directory that no service writes to may be read on all hosts at once.
    func settleDirectories(_ parts: StackParts, _ services: [ServiceConversion]) {
        let written = Set(services.flatMap(\.volumeUses).filter { !$0.isReadOnly }.map(\.volume))
        for name in parts.directories.keys where !written.contains(name) { parts.volumes.own[name]?.exclusive = false }
    }
}
