import FoundationEssentials
import Planning

/// The lab's working copy of an estate directory, in which the hosts' addresses are replaced by the lab's.
struct EstateCopy {
    let lab: Lab
    let paths: LabPaths

    private var directory: String { paths.estate(lab.name) }
    private var files: FileManager { .default }

    /// Updates the working copy from the source estate. The copy keeps its own keys, certificates, secrets and known
    /// hosts.
    func refresh(from source: EstateSource?) throws {
        try files.createDirectory(atPath: directory, withIntermediateDirectories: true)
        if let source, source.directory != directory {
            try copy(source.directory, to: directory)
            let text = try String(contentsOfFile: "\(source.directory)/\(EstateSource.fileName)", encoding: .utf8)
            try write(try EstateRewrite.rewrite(text, for: lab), EstateSource.fileName)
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
            ControlMaster no
            UserKnownHostsFile \(knownHosts)

        """
    }

    /// Determines when a file of the source estate is copied into the lab's working copy.
    enum Treatment {
        /// The file is copied on every refresh.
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

    private func copy(_ source: String, to target: String) throws {
        try files.createDirectory(atPath: target, withIntermediateDirectories: true)
        for name in try files.contentsOfDirectory(atPath: source) where !Self.skipped.contains(name) {
            let from = "\(source)/\(name)"
            let to = "\(target)/\(name)"
            let type = try files.attributesOfItem(atPath: from)[.type] as? FileAttributeType
            if type == .typeDirectory {
                try copy(from, to: to)
            } else {
                try copyFile(from, to: to, Self.treatment(of: name))
            }
        }
    }

    private func copyFile(_ from: String, to: String, _ treatment: Treatment) throws {
        switch treatment {
        case .never: return
        case .once where files.fileExists(atPath: to): return
        case .once, .always:
            try files.removeIfPresent(to)
            try files.copyItem(atPath: from, toPath: to)
        }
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
