import DataStores
package import Estate
import FoundationEssentials
import Hosts
import Planning
package import Systems
import Trust
import Workspace

/// Accesses the backup repository from this machine, using only the information on the recovery sheet.
package struct RecoverySource: Sendable {
    let target: BackupTarget
    /// The credentials for a REST or S3 repository.
    var login: ResticAccess.Login?
    /// The SSH host keys that are already trusted, in `known_hosts` format.
    var knownHosts = ""
    /// The fingerprint of the server's SSH host key, from the recovery sheet.
    var fingerprint: String?
    /// The SSH settings of an existing estate, or nil in a recovery.
    var connector: Connector?
    let dialogue: any Dialogue

    package init(
        target: BackupTarget,
        login: ResticAccess.Login? = nil,
        fingerprint: String? = nil,
        dialogue: any Dialogue
    ) {
        self.target = target
        self.login = login
        self.fingerprint = fingerprint
        self.dialogue = dialogue
    }

    /// Takes the repository, its credentials and the trusted host keys from an existing estate.
    init(_ spec: BackupSpec, _ context: OperationContext) async throws {
        let workspace = context.workspace
        self.init(target: spec.target, dialogue: context.dialogue)
        connector = workspace.connector
        knownHosts = HostFile.text("\(workspace.directory)/known_hosts") ?? ""
        if let user = spec.user, let secret = spec.password {
            login = ResticAccess.Login(
                user: user,
                secretName: secret.name,
                password: try await workspace.store.load()[secret.name] ?? Secret("")
            )
        }
    }

    /// Reads the estate's files, as last applied, from the latest backup.
    func estate(_ line: RecoveryKey) async throws -> RecoveredEstate {
        try await open(line) { try await estate(in: $0) }
    }

    func estate(in session: RecoverySession) async throws -> RecoveredEstate {
        var results: [CommandResult] = []
        for file in ["estate.json", "running.json", "rules.json"] {
            let words = ["dump", "--no-lock", "--tag", "\(BackupItem(.estate))", "latest", "/estate/\(file)"]
            results.append(try await Shell.run(session.restic(words)))
        }
        guard results[0].succeeded,
            let files = try? JSONDecoder().decode([String: String].self, from: Data(results[0].output.utf8))
        else {
            throw Failure(
                .refused,
                "the estate could not be read from \(target)",
                words: Failure.tail(results[0].errors, lines: 4),
                next:
                    "compare the recovery line and the repository with the recovery sheet, and check that restic is installed: apt-get install restic"
            )
        }
        // The list of running images is optional for a recovery.
        var estate = RecoveredEstate(files, line: session.line)
        estate.files[Workspace.lastImages] = results[1].succeeded ? results[1].output : nil
        let rules = try? JSONDecoder().decode(StoredRules.self, from: Data(results[2].output.utf8))
        estate.files[Workspace.lastUnpublished] = rules?.unpublished?.map { $0 + "\n" }.joined()
        return estate
    }

    /// Removes expired backups from a repository that is append-only for the hosts.
    ///
    /// - Parameter ids: additional backups to remove regardless of their age.
    func tidy(_ settings: BackupSettings, removing ids: [String], _ line: RecoveryKey) async throws {
        var settings = settings
        settings.appendOnly = false
        try await open(line) { session in
            let restic = session.restic([])
            if !ids.isEmpty { try await Shell.check(session.restic(["forget"] + ids)) }
            let log = JobLog { [dialogue] in dialogue.say($0) }
            let repository = ResticRepository(program: restic.executable, environment: restic.environment, log: log)
            do {
                try await Pruning(repository: repository).run(settings)
            } catch let failure as JobFailure {
                // The hosts report a backup that is dated in the future themselves.
                guard failure.status != BackupCommands.Status.ahead else { return }
                let what = "the backups at \(target) could not be pruned"
                throw Failure(.refused, what, next: "see restic's output above")
            }
        }
    }

    /// Sets up a temporary restic wrapper with credentials, which exists only while `body` runs.
    ///
    /// - Parameter isPinned: whether the caller has just compared the server's host keys with `knownHosts`.
    func open<Value: Sendable>(
        _ line: RecoveryKey,
        isPinned: Bool = false,
        _ body: (RecoverySession) async throws -> Value
    ) async throws -> Value {
        let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-recover-\(UUID().uuidString)")
            .path
        try Self.makePrivateDirectory(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let access = ResticAccess(directory: directory, target: target)
        try Self.write(line.password.reveal(), to: access.password, mode: 0o600)
        var server: BackupServer?
        if let address = target.server, address != .local {
            try Self.write(try line.login().privateText.reveal(), to: access.key, mode: 0o600)
            try Self.write(knownHosts, to: access.knownHosts, mode: 0o600)
            if !isPinned { try await pinHostKey(in: KnownHosts(directory: directory)) }
            server = BackupServer(address, directory: directory, sheetKey: access.key, connector: connector)
        }
        try Self.write(access.script(login: login).reveal(), to: "\(directory)/restic", mode: 0o700)
        return try await body(RecoverySession(directory: directory, target: target, line: line, server: server))
    }

    /// Accepts the server's host key by its fingerprint, or after a question. `--yes` is not enough, because an
    /// impostor with a copy of the repository could serve an old backup.
    private func pinHostKey(in pins: KnownHosts) async throws {
        let offer = try await pins.scanBackupServer(of: target)
        let offered = offer.fingerprints.joined(separator: "\n")
        if let fingerprint {
            guard let match = offer.only(fingerprint: fingerprint) else {
                let next =
                    "compare it with the recovery sheet. If it is right, another machine responds at that address"
                let what = "the backup server has no SSH host key with that fingerprint"
                throw Failure(.refused, what, words: offered, next: next)
            }
            return try pins.pin(match)
        }
        guard dialogue.isInteractive || pins.has(offer) || pins.contradicts(offer) else {
            throw Failure(
                .declined,
                "you have not confirmed the backup server's SSH host key",
                words: offered,
                next: connector == nil
                    ? "add --fingerprint SHA256:… with a fingerprint from the recovery sheet"
                    : "run `trivet trust \(HostKeyPinning.backup)`"
            )
        }
        var asking = dialogue
        asking.assumeYes = false
        try pins.pin(offer, asking: asking)
    }

    /// Creates a directory with mode 0700 from the start, so that other users can never read its contents.
    static func makePrivateDirectory(_ path: String) throws {
        try FileManager.default.createDirectory(
            atPath: path,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
    }

    static func write(_ text: String, to path: String, mode: Int) throws {
        let content = Data(text.utf8)
        guard FileManager.default.createFile(atPath: path, contents: content, attributes: [.posixPermissions: mode])
        else { throw Failure(.failed, "writing \(path) failed") }
    }
}
