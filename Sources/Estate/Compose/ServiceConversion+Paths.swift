import Escaping

/// Converts bind mounts with relative paths, which exist only on the operator's machine. A file becomes a Swarm config
/// or secret, and a directory becomes a volume.
extension ServiceConversion {
    private static let fileEndings: Set<Substring> = [
        "cfg", "cnf", "conf", "crt", "css", "env", "html", "ini", "js", "json", "key", "pem", "php", "properties", "py",
        "sh", "sql", "toml", "txt", "xml", "yaml", "yml",
    ]

    /// The endings of files that applications save their own settings or data to.
    private static let settingsEndings: Set<String> = dataEndings.union(["cfg", "ini", "toml", "xml", "yaml", "yml"])
    private static let dataEndings: Set<String> = ["csv", "dat", "db", "json", "log", "sqlite", "sqlite3"]

    private static func ending(of path: String) -> String { Paths.name(of: path).splitBytes(at: ".").last ?? "" }

    /// Converts a relative bind mount and returns the name of the volume that replaces it. Returns nil on an error, or
    /// if the source is a file, which becomes a config.
    func volume(for source: String, at target: String, _ isReadOnly: Bool, _ cursor: Cursor) -> String? {
        let path = stack.resolvePath(source, at: cursor)
        let isDirectory: Bool
        do { isDirectory = try stack.files.isDirectory(path) } catch {
            cursor.fault(error.problem, error.remedy)
            return nil
        }
        guard isDirectory || !Self.looksLikeFile(path) && !stack.files.hasFile(path) else {
            if let content = stack.bytes(of: source, namedBy: cursor) {
                addConfig(content, named: source, at: target, isReadOnly: isReadOnly, cursor)
            }
            return nil
        }
        let name = stack.name(of: path)
        guard parts.directories[name] != path else { return name }
        guard parts.volumes.rendered[name] == nil else {
            parts.contestedVolumes.insert(name)
            cursor.fault(
                "`\(source)` would become the volume `\(name)`, but that name is already in use",
                "rename the directory"
            )
            return nil
        }
        declare(name, for: source, seed: isDirectory ? path : nil, cursor)
        parts.directories[name] = path
        return name
    }

    /// Guesses from its name whether a path is a file, so that a missing file is reported. Compose would silently
    /// create an empty directory instead.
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
        volume.replacesDirectory = true
        volume.seed = seed.map { $0.isEmpty ? "." : $0 }
        volume.owner = output["user"]?.text.flatMap {
            !$0.isEmpty && $0.utf8.allSatisfy { Names.isDigit($0) || $0 == UInt8(ascii: ":") } ? $0 : nil
        }
        parts.volumes.own[name] = volume
        parts.volumes.rendered[name] = .texts(["driver": StackConversion.driver])
        parts.remarks.insert("\(source) becomes the volume \(volume.name)")
        let filling: String = volume.seed == nil ? "starts empty" : "gets the directory's edits at each deployment"
        cursor.note("converted to the volume `\(volume.name)`, which \(filling)")
    }

    /// Reports a mounted file that the service is evidently meant to write, and returns whether it is one.
    private func refuseWritable(_ content: [UInt8], named source: String, _ cursor: Cursor) -> Bool {
        let options: [String] = cursor.node.text?.splitBytes(at: ":").last?.splitBytes(at: ",") ?? []
        let reason: String
        if DatabaseFiles.hasSignature(content.prefix(32)) {
            reason = "is a database"
        } else if content.isEmpty, Self.dataEndings.contains(Self.ending(of: source)) {
            reason = "is empty, for the service to fill"
        } else if options.contains("rw") {
            reason = "is mounted with `rw`"
        } else {
            return false
        }
        cursor.fault(
            "`\(source)` \(reason), but a single file can only be mounted read-only",
            "move it into a directory and mount that, which becomes a volume, or use `:ro` if the service only reads it"
        )
        return true
    }

    func addConfig(_ content: [UInt8], named source: String, at target: String, isReadOnly: Bool, _ cursor: Cursor) {
        guard isReadOnly || !refuseWritable(content, named: source, cursor) else { return }
        // Replace an empty file's content with a newline, because Swarm rejects empty configs.
        let content: [UInt8] = content.isEmpty && Self.looksLikeFile(source) ? Array("\n".utf8) : content
        let sealed = stack.secrets.seal(file: content)
        let bytes = sealed.revealBytes()
        guard stack.faults.spend(bytes.count, of: .attachedBytes, at: cursor.position) else { return }
        guard (1..<StackConversion.AttachmentKind.config.limit).contains(bytes.count) else {
            return cursor.fault(
                "`\(source)` is \(bytes.isEmpty ? "empty" : "too large"): a single file becomes a config, which is read-only and must be between 1 byte and 1000 KiB",
                "mount its directory instead, which becomes a volume"
            )
        }
        let digest = stack.secrets.digest(of: StoredFile.encode(content), length: 12)
        let key = "\(stack.name(of: stack.resolvePath(source, at: cursor)))_\(digest)"
        let isProgram = isExecutable(bytes, named: source, cursor)
        stack.warnOfPlainKey(in: content, named: source, cursor)
        let fitsSecret = bytes.count < StackConversion.AttachmentKind.secret.limit
        let text: String = String(validating: bytes, as: UTF8.self) ?? ""
        if !Self.startsLikeProgram(bytes), fitsSecret, PrivateKeyText.find(in: text) != nil {
            if parts.secrets[key] == nil { parts.secrets[key] = stack.attach(sealed, as: key, kind: .secret) }
            return mountPrivateKey(key, named: source, at: target, cursor)
        }
        if parts.configs[key] == nil { parts.configs[key] = stack.attach(sealed, as: key, kind: .config) }
        var config = YAMLValue.texts(["source": key, "target": target])
        config["mode"] = .number(String(isProgram ? 0o555 : 0o444))
        fileMounts.append(config)
        usedConfigs.insert(key)
        parts.remarks.insert("\(source) becomes a config")
        guard isReadOnly || !Self.settingsEndings.contains(Self.ending(of: source)) else {
            return cursor.warn(
                "the service cannot save changes to this file, which becomes a Swarm config; mount its directory if it must, or use `:ro`"
            )
        }
        cursor.note("converted to a read-only Swarm config: changes to the file take effect at the next deployment")
    }

    private static func startsLikeProgram(_ bytes: [UInt8]) -> Bool {
        bytes.starts(with: "#!".utf8) || bytes.starts(with: "\u{7f}ELF".utf8)
    }

    /// Whether a mounted file must be executable. Its content counts too, because a downloaded or recovered file has lost
    /// its permissions. The permissions of settings do not count, because some file systems mark every file.
    private func isExecutable(_ bytes: [UInt8], named source: String, _ cursor: Cursor) -> Bool {
        if Self.startsLikeProgram(bytes) { return true }
        guard Self.ending(of: source) == "sh" || !Self.looksLikeFile(source) else { return false }
        return stack.files.isExecutable(stack.resolvePath(source, at: cursor))
    }
}

extension StackConversion {
    /// Adds a mounted file to the stack's attachments, and returns its top-level declaration.
    fileprivate func attach(_ content: SealedText, as key: String, kind: AttachmentKind) -> YAMLValue {
        let path = "\(kind.folder)/\(key)"
        attachments.append(Stack.Attachment(path: path, content: content))
        let name = "\(spec.name)_\(key.suffix(62 - min(40, spec.name.count)))"
        return .texts(["name": name, "file": "./\(path)"])
    }

    /// Derives a volume or config name from a path relative to the Compose file, such as `data-db` from `./data/db`.
    fileprivate func name(of path: String) -> String {
        let slug = Paths.slug(
            String(Paths.rest(of: path, behind: Paths.join(Paths.directory(of: spec.compose), "")).suffix(60))
        )
        return slug.isEmpty ? "files" : slug
    }

    /// Marks the volumes of mounted directories that no service writes to. Several hosts may mount those at once.
    func shareReadOnlyDirectories(_ parts: StackParts, _ services: [ServiceConversion]) {
        // A service that writes to a directory also writes to those inside it.
        nestDirectories(parts, services)
        let written = Set(services.flatMap(\.volumeUses).filter { !$0.isReadOnly }.map(\.volume))
        for name in parts.directories.keys where !written.contains(name) {
            parts.volumes.own[name]?.exclusive = false
            parts.volumes.own[name]?.isReadOnly = true
        }
    }
}
