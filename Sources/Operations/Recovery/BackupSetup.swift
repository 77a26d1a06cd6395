import Estate
import Hosts
import Planning
import Systems
import Trust
import Workspace

/// Authorises the SSH keys of the hosts and of the recovery sheet on the backup server, and creates the repository.
package struct BackupSetup: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run() async throws {
        let known = try workspace.estate()
        guard let spec = known.backup else {
            throw Failure(
                .invalid,
                "the estate file does not name a backup repository",
                next: "add `backup: sftp:box@backup.example:/trivet` to the estate file"
            )
        }
        let target = spec.target
        let authorisation = try await authorise(spec, of: known)
        try await apply(Selection(only: [BackupsSystem.name]), for: "trivet backup init")
        do {
            try await BackupClient(context).run(BackupCommands.prepare(target))
        } catch let failure as Failure where [.refused, .timeout].contains(failure.kind) {
            throw Self.explain(failure, of: target, after: authorisation)
        }
        if known.storesOwnBackups { say("warning: \(BackupTarget.insideWarning("\(target)"))") }
        say(
            "The hosts now back up to \(target). Next: `trivet backup run`, then print `trivet backup sheet`."
        )
    }

    /// The outcome of adding Trivet's keys to `authorized_keys`.
    struct Authorisation: Sendable {
        /// The line for the hosts, and the line for the recovery sheet.
        var lines: [String] = []
        /// The reason why the lines may have no effect, or nil if the recovery sheet's key has logged in.
        var refusal: String?
    }

    /// Explains why a host could not create or open the repository.
    static func explain(_ failure: Failure, of target: BackupTarget, after authorisation: Authorisation) -> Failure {
        if let known = BackupServerFailure.explain(failure, of: target) { return known }
        // A server may read its keys from another file than the one that Trivet edited.
        let isKeyRefused = target.server != nil && SSHFailure.isRefusedLogin(failure.words ?? "")
        guard authorisation.refusal == nil, !isKeyRefused else {
            let words = [authorisation.refusal, failure.words]
            var refused = BackupServerFailure.missingKeys(authorisation.lines, at: target, words: words)
            refused.host = failure.host
            return refused
        }
        var other = failure
        let steps = [
            "check the backup location and its permissions, then run the same command again",
            BackupServerFailure.storageBoxAdvice(for: target),
        ]
        other.next = steps.compactMap(\.self).joined(separator: ". ")
        return other
    }

    /// Returns two `authorized_keys` lines, one for the hosts and one for the recovery sheet.
    static func lines(hosts: SSHKey, sheet: SSHKey, target: BackupTarget, appendOnly: Bool) -> [String] {
        var repository: String?
        if case .sftp(_, let path) = target, appendOnly { repository = path }
        return [BackupServer.line(for: hosts, appendingOnlyTo: repository), BackupServer.line(for: sheet)]
    }

    /// Adds the keys of the hosts and of the recovery sheet to `authorized_keys` on an SFTP server.
    func authorise(_ spec: BackupSpec, of estate: Estate) async throws -> Authorisation {
        guard case .remote = spec.target.server else { return Authorisation() }
        let pins = KnownHosts(directory: workspace.directory)
        try pins.pin(try await pins.scanBackupServer(of: spec.target), asking: dialogue)
        let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
        let keys = try authority.backupKeys(of: estate.name)
        let line = try await RecoveryKey(workspace.key)
        let sheet = try line.login()
        let lines = Self.lines(
            hosts: keys.current.login,
            sheet: sheet,
            target: spec.target,
            appendOnly: spec.appendOnly
        )
        return try await RecoverySource(spec, context).open(line, isPinned: true) { session in
            guard let server = session.server else { return Authorisation() }
            do {
                try await server.editKeys { file in
                    try Self.refuseRevoked(keys, in: file)
                    if spec.appendOnly, !file.contains(line: lines[0]), try await server.lacksRclone() {
                        throw Failure(.refused, "rclone is missing on the backup server")
                    }
                    for line in lines { file.set(line: line) }
                }
                // The server may read another file, for example if SFTP starts outside the home directory.
                guard try await server.accepts(sheet) else {
                    throw Failure(.refused, "the server refuses the recovery sheet's key, although Trivet added it")
                }
                return Authorisation(lines: lines)
            } catch let failure as Failure where failure.kind != .invalid {
                let refusal = [failure.what, failure.words].compactMap(\.self).joined(separator: "\n")
                return Authorisation(lines: lines, refusal: refusal)
            }
        }
    }

    /// Throws if a rotation has replaced the hosts' key of these secrets. Adding that key again would readmit whoever
    /// the rotation locked out.
    static func refuseRevoked(_ keys: BackupKeys, in file: AuthorizedKeys) throws {
        guard !file.keys.contains(where: { $0.key == keys.current.login.publicKey }) else { return }
        // The next key does not count as known. If it is there without the current one, its rotation has finished.
        let known: [String?] = keys.former.map { $0.login.publicKey }
        guard file.keys.contains(where: { keys.isOwn(comment: $0.comment) && !known.contains($0.key) }) else { return }
        throw Failure(
            .invalid,
            "the hosts' key for the backup server has been replaced, and this secrets.yaml.age has an older one",
            next:
                "update secrets.yaml.age from your version control. If it is lost, run `trivet backup rotate`"
        )
    }
}
