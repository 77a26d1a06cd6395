import FoundationEssentials
import Planning

/// The lab's working copy of an estate directory, in which the hosts' addresses are replaced by the lab's.
struct EstateCopy {
    let lab: Lab
    let paths: LabPaths
    let progress: LabOutput

    private var directory: String { paths.estate(lab.name) }
    private var files: FileManager { .default }

    /// Updates the working copy from the source estate. The copy keeps its edits, and its own keys, certificates,
    /// secrets and known hosts.
    func refresh(from source: EstateSource?) async throws {
        try files.createDirectory(atPath: directory, withIntermediateDirectories: true)
        if let source, source.directory != directory {
            try await copy("", from: source)
            try await copyEstateFile(from: source)
        } else if !files.fileExists(atPath: "\(directory)/\(EstateSource.fileName)") {
            try write(EstateRewrite.minimal(lab), EstateSource.fileName)
        }
        try write(Self.sshConfig(key: paths.key(lab.name), knownHosts: "\(directory)/known_hosts"), "ssh_config")
        if !files.fileExists(atPath: "\(directory)/known_hosts") { try write(try knownHosts(), "known_hosts") }
    }

    static func sshConfig(key: String, knownHosts: String) -> String {
        """
        Host *
            User root
            IdentityFile \(key)
            IdentitiesOnly yes
            UserKnownHostsFile \(knownHosts)

        """
    }

    /// Determines when a file of the source estate is copied into the lab's working copy.
    enum Treatment {
        /// Every refresh brings the source's changes into the copy.
        case always
        /// The file is copied only if it is missing, so that the copy's keys and certificates keep matching each other.
        case once
        /// The file is not copied, because the lab generates its own version.
        case never
    }

    static func treatment(of name: String) -> Treatment {
        if ["known_hosts", "ssh_config", EstateSource.fileName].contains(name) { return .never }
        return [".age", ".pem", ".key"].contains { name.hasSuffix($0) } ? .once : .always
    }

    private static let skipped: Set<String> = [".git", ".build", "node_modules"]

    /// - Parameter folder: a path inside the estate that ends with a slash, or nothing for the estate's directory.
    private func copy(_ folder: String, from source: EstateSource) async throws {
        for root in [directory, paths.originals(lab.name)] {
            try files.createDirectory(atPath: "\(root)/\(folder)", withIntermediateDirectories: true)
        }
        let names = try files.contentsOfDirectory(atPath: "\(source.directory)/\(folder)")
        for name in names.sorted() where !Self.skipped.contains(name) {
            let path = folder + name
            let from = "\(source.directory)/\(path)"
            if try files.attributesOfItem(atPath: from)[.type] as? FileAttributeType == .typeDirectory {
                try await copy("\(path)/", from: source)
                continue
            }
            switch Self.treatment(of: name) {
            case .never: continue
            case .once where files.fileExists(atPath: "\(directory)/\(path)"): continue
            case .once: try files.overwrite("\(directory)/\(path)", withCopyOf: from)
            case .always: try await update(path, from: from, of: source)
            }
        }
    }

    private func copyEstateFile(from source: EstateSource) async throws {
        let text = try String(contentsOfFile: "\(source.directory)/\(EstateSource.fileName)", encoding: .utf8)
        let rewritten = "\(paths.lab(lab.name))/rewritten.yaml"
        try Data(try EstateRewrite.rewrite(text, for: lab).utf8).write(to: URL(filePath: rewritten))
        defer { try? files.removeItem(atPath: rewritten) }
        try await update(EstateSource.fileName, from: rewritten, of: source)
    }

    private func update(_ path: String, from newest: String, of source: EstateSource) async throws {
        let file = CopiedFile(
            working: "\(directory)/\(path)",
            original: "\(paths.originals(lab.name))/\(path)",
            draft: "\(paths.lab(lab.name))/merged"
        )
        guard try await file.update(from: newest) == .conflict else { return }
        progress.say(
            "kept your version of \(file.working), because it conflicts with \(source.directory)/\(path). "
                + "To take the other version, delete yours and run this command again."
        )
    }

    private func knownHosts() throws -> String {
        try lab.members.map { host in
            let key = try String(contentsOfFile: paths.host(host.name, of: lab.name).hostKey + ".pub", encoding: .utf8)
            return "\(host.outsideAddress) \(key.split(separator: " ").prefix(2).joined(separator: " "))\n"
        }.joined()
    }

    private func write(_ text: String, _ name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(directory)/\(name)"), options: .atomic)
    }
}
