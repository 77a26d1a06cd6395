package import Estate
import FoundationEssentials
import Hosts
import Planning
package import Systems
import Trust
import Workspace

/// Backups as somebody reaches them who has nothing but the recovery sheet.
package struct RecoverySource: Sendable {
    private struct Key: Decodable {
        var current: Bool
        var id: String
        var userName: String
    }

    let target: BackupTarget
    /// Of a REST server or S3.
    var login: ResticAccess.Login?
    /// SSH keys of servers that are known already.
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

    /// As an estate that lives reaches its own.
    init(_ spec: BackupSpec, _ context: OperationContext) async throws {
        let workspace = context.workspace
        var dialogue = context.dialogue
        // `--yes` is about the change, and does not vouch for an unknown host key.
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

    /// The estate's files as they were applied last.
    func estate(_ line: RecoveryLine) async throws -> RecoveredEstate {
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
                next: "compare the line and the place with the sheet; restic must be installed: apt-get install restic"
            )
        }
        // An estate comes back without it too.
        var estate = RecoveredEstate(files, seal: EstateSeal(line))
        estate.files[Workspace.lastImages] = results[1].succeeded ? results[1].output : nil
        return estate
    }

    /// The new hosts' password opens the repository from now on; those of hosts before them do not any more.
    func admit(_ password: Secret, _ line: RecoveryLine) async throws {
        let failure = try await open(line) { command -> CommandResult? in
            func restic(_ words: [String]) async throws -> CommandResult { try await Shell.run(command(words)) }
            let file = HostFile.parent(of: command([]).executable) + "/new-password"
            try Self.write(password.reveal(), to: file, mode: 0o600)
            // Hosts that died while they saved have left their locks.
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
                // Both passwords open it then: nothing is in the way of the new hosts.
                if !removed.succeeded {
                    dialogue.say("The old hosts could still save there: \(Failure.tail(removed.errors, lines: 2))")
                }
            }
            return nil
        }
        guard let failure else { return }
        throw Failure(
            .refused,
            "the new hosts' password could not be brought to \(target)",
            words: Failure.tail(failure.errors, lines: 4),
            next: "the line must be allowed to write there"
        )
    }

    /// Removes backups that have had their time, where hosts may not.
    ///
    /// - Parameter ids: of backups that go whatever their time.
    func tidy(_ settings: BackupSettings, removing ids: [String], _ line: RecoveryLine) async throws {
        var settings = settings
        settings.appendOnly = false
        let status = try await open(line) { restic in
            if !ids.isEmpty { try await Shell.check(restic(["forget"] + ids)) }
            var command = BackupCommands.tidy(settings, restic: restic([]).executable)
            command.environment = restic([]).environment
            return try await Shell.follow(command) { dialogue.say($0) }
        }
        // The hosts say what else there may be.
        guard ![0, BackupCommands.Status.ahead].contains(Int(status)) else { return }
        throw Failure(.refused, "the backups at \(target) could not be tidied", next: "what restic says stands above")
    }

    /// Has restic there for as long as `body` runs.
    private func open<Value: Sendable>(
        _ line: RecoveryLine,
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
            let offer = try await pins.scanBackupServer(Host(name: "the server of the sheet", ssh: server, address: ""))
            try pins.pin(offer, asking: dialogue)
        }
        let program = "\(directory)/restic"
        try Self.write(access.script(login: login).reveal(), to: program, mode: 0o700)
        return try await body { words in
            Command(program, words, environment: ["RESTIC_CACHE_DIR": "\(directory)/cache"], timeout: 300)
                .whileProgressing
        }
    }

    /// Others of this machine see nothing of what is in it, not for a moment.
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
