package import Estate
import FoundationEssentials
import Hosts
import Planning
package import Systems
import Trust
import Workspace

/// Accesses the backup repository from this machine, using only the information on the recovery sheet.
package struct RecoverySource: Sendable {
    private struct Key: Decodable {
        var current: Bool
        var id: String
        var userName: String
    }

    let target: BackupTarget
    /// The credentials for a REST or S3 repository.
    var login: ResticAccess.Login?
    /// The SSH host keys that are already trusted, in `known_hosts` format.
    var knownHosts = ""
    let dialogue: any Dialogue

    package init(
        target: BackupTarget,
        login: ResticAccess.Login? = nil,
        dialogue: any Dialogue
    ) {
        self.target = target
        self.login = login
        self.dialogue = dialogue
    }

    /// Takes the repository, its credentials and the trusted host keys from an existing estate.
    init(_ spec: BackupSpec, _ context: OperationContext) async throws {
        let workspace = context.workspace
        var dialogue = context.dialogue
        // `--yes` confirms the change, but must not accept an unknown host key.
        dialogue.assumeYes = false
        self.init(target: spec.target, dialogue: dialogue)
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
        let results = try await open(line) { restic in
            var results: [CommandResult] = []
            for file in ["estate.json", "running.json"] {
                let words = ["dump", "--no-lock", "--tag", "\(BackupItem(.estate))", "latest", "/estate/\(file)"]
                results.append(try await Shell.run(restic(words)))
            }
            return results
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
        var estate = RecoveredEstate(files, seal: EstateSeal(line))
        estate.files[Workspace.lastImages] = results[1].succeeded ? results[1].output : nil
        return estate
    }

    /// Adds the new hosts' password to the repository, and removes the passwords of the previous hosts.
    func admit(_ password: Secret, _ line: RecoveryKey) async throws {
        let failure = try await open(line) { command -> CommandResult? in
            func restic(_ words: [String]) async throws -> CommandResult { try await Shell.run(command(words)) }
            let file = HostFile.parent(of: command([]).executable) + "/new-password"
            try Self.write(password.reveal(), to: file, mode: 0o600)
            // Remove the locks of hosts that died during a backup.
            _ = try await restic(["unlock", "--remove-all"])
            let list = ["--password-file", file, "key", "list", "--json"]
            if try await !restic(list).succeeded {
                let added = try await restic(["key", "add", "--user", "hosts", "--new-password-file", file])
                guard added.succeeded else { return added }
            }
            let listed = try await restic(list)
            guard let keys = try? JSONDecoder().decode([Key].self, from: Data(listed.output.utf8)) else {
                return listed
            }
            for key in keys where !key.current && key.userName != BackupCommands.sheetUser {
                let removed = try await restic(["--password-file", file, "key", "remove", key.id])
                // If the removal fails, both passwords stay valid, which does not hinder the new hosts.
                if !removed.succeeded {
                    dialogue.say(
                        "The old hosts can still write to the repository: \(Failure.tail(removed.errors, lines: 2))"
                    )
                }
            }
            return nil
        }
        guard let failure else { return }
        throw Failure(
            .refused,
            "the new hosts' password could not be added to \(target)",
            words: Failure.tail(failure.errors, lines: 4),
            next: "give the recovery sheet's login write access to the repository"
        )
    }

    /// Removes expired backups from a repository that is append-only for the hosts.
    ///
    /// - Parameter ids: additional backups to remove regardless of their age.
    func tidy(_ settings: BackupSettings, removing ids: [String], _ line: RecoveryKey) async throws {
        var settings = settings
        settings.appendOnly = false
        let status = try await open(line) { restic in
            if !ids.isEmpty { try await Shell.check(restic(["forget"] + ids)) }
            var command = BackupCommands.tidy(settings, restic: restic([]).executable)
            command.environment = restic([]).environment
            return try await Shell.follow(command) { dialogue.say($0) }
        }
        // Accept the exit code for a backup dated in the future too, because the hosts report that problem themselves.
        guard ![0, BackupCommands.Status.ahead].contains(Int(status)) else { return }
        throw Failure(.refused, "the backups at \(target) could not be pruned", next: "see restic's output above")
    }

    /// Sets up a temporary restic wrapper with credentials, which exists only while `body` runs.
    private func open<Value: Sendable>(
        _ line: RecoveryKey,
        _ body: (_ restic: @Sendable ([String]) -> Command) async throws -> Value
    ) async throws -> Value {
        let directory = FileManager.default.temporaryDirectory.appending(path: "trivet-recover-\(UUID().uuidString)")
            .path
        try Self.makePrivateDirectory(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let access = ResticAccess(directory: directory, target: target)
        try Self.write(line.password.reveal(), to: access.password, mode: 0o600)
        if let server = target.server {
            try Self.write(try line.login().privateText.reveal(), to: access.key, mode: 0o600)
            try Self.write(knownHosts, to: access.knownHosts, mode: 0o600)
            let pins = KnownHosts(directory: directory)
            let offer = try await pins.scanBackupServer(Host(name: "the backup server", ssh: server, address: ""))
            try pins.pin(offer, asking: dialogue)
        }
        let program = "\(directory)/restic"
        try Self.write(access.script(login: login).reveal(), to: program, mode: 0o700)
        return try await body { words in
            Command(program, words, environment: ["RESTIC_CACHE_DIR": "\(directory)/cache"], timeout: 300)
                .whileProgressing
        }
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
        guard
            FileManager.default.createFile(
                atPath: path,
                contents: Data(FileText.bytes(of: text)),
                attributes: [.posixPermissions: mode]
            )
        else {
            throw Failure(.failed, "writing \(path) failed")
        }
    }
}
