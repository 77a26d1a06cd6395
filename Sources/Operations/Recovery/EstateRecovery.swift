import EngineTypes
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
package import Trust
import Workspace

/// Recreates an estate's directory and the operator's key from the backups and the recovery sheet.
package struct EstateRecovery {
    let source: RecoverySource
    /// The directory to create.
    let into: String
    /// The place of the operator's key, which the recovery fills unless it is taken.
    var key = OperatorKey()

    package init(source: RecoverySource, into: String) {
        self.source = source
        self.into = into
    }

    private var dialogue: any Dialogue { source.dialogue }

    package func run(_ line: RecoveryKey) async throws {
        try await source.open(line) { try await recover(in: $0) }
    }

    private func recover(in session: RecoverySession) async throws {
        var estate = try await source.estate(in: session)
        let data: [BackupItem] = try await savedData(of: estate, in: session)
        estate.files[Workspace.lastData] = data.map { "\($0)\n" }.joined()
        try RecoverySource.makePrivateDirectory(into)
        try write(estate.files)
        if let file = estateFile(in: estate), HostFile.exists("\(into)/\(file.name)") {
            try Workspace(named: "\(into)/\(file.name)").listPartialDirectories()
        }
        for warning in estate.warnings { dialogue.say(warning) }
        if estate.files[Workspace.lastImages] == nil {
            dialogue.say(
                "The backup does not list the images that were running. Services will start with the images that their tags point to now."
            )
        }
        try save(session.line, at: "\(into)/age.key")
        let isRotationOpen = await !replaceKeys(of: estate, in: session)
        if key.exists {
            dialogue.say("\(key.path) was left unchanged; the recovery sheet's key is in \(into)/age.key")
        } else {
            try HostFile.makeDirectory(HostFile.parent(of: key.path))
            try FileManager.default.moveItem(atPath: "\(into)/age.key", toPath: key.path)
        }
        dialogue.say(
            """
            \(into) holds the estate as it was last applied. Next, in that directory:
              1. list the new servers under `hosts:` in trivet.yaml
              2. trivet trust --replace
              3. trivet apply
              4. trivet restore --all
              5. trivet apply, which now starts the stacks
            """
        )
        if isRotationOpen {
            dialogue.say(
                "Run `trivet backup rotate` between steps 3 and 4, to replace the hosts' credentials for the backups."
            )
        }
    }

    /// Returns the data that `trivet restore --all` will restore.
    private func savedData(of estate: RecoveredEstate, in session: RecoverySession) async throws -> [BackupItem] {
        let listing = try await Shell.run(session.restic(["snapshots", "--json", "--no-lock"]))
        guard listing.succeeded else {
            throw Failure(
                .refused,
                "the backups at \(source.target) could not be listed",
                words: Failure.tail(listing.errors, lines: 4),
                next: "run the same command again"
            )
        }
        let backups = BackupCatalog(try Restic.Snapshot.list(listing.output)).backups
        let restores = BackupRestoring.everything(
            BackupRestoring.newest(among: backups),
            among: backups,
            every: estateFile(in: estate)?.estate.backup?.every ?? 0
        )
        return Set(restores.map(\.item.withoutHost)).filter { $0.kind != .certificates }.sorted()
    }

    private func estateFile(in recovered: RecoveredEstate) -> (name: String, estate: Estate)? {
        // The estate file has another name if the operator used `--estate FILE`.
        let names = ["trivet.yaml"] + recovered.files.keys.sorted()
        for name in names {
            guard let text = try? TextFile.decode(StoredFile.decode(recovered.files[name] ?? ""), named: name),
                let estate = EstateReader.read(text, file: name).value
            else { continue }
            if estate.backup != nil { return (name: name, estate: estate) }
        }
        return nil
    }

    private var store: SecretStore {
        SecretStore(directory: into, key: OperatorKey(environment: ["TRIVET_KEY": "\(into)/age.key"]))
    }

    /// Replaces the keys that the old hosts know. A failure does not stop the recovery, because the old credentials
    /// work until the new ones do.
    ///
    /// - Returns: whether the credentials for the backups need no further step.
    private func replaceKeys(of estate: RecoveredEstate, in session: RecoverySession) async -> Bool {
        // Merely testing the recovery sheet must not lock running hosts out of the backups.
        let question = "Retire the old hosts? They will no longer receive traffic or make backups."
        let retires = dialogue.assumeYes || dialogue.isInteractive && dialogue.confirm(question)
        do {
            // Only the new hosts get this key, so a rehearsal changes nothing for the running ones.
            try await LoginKey.replace(in: store)
            if retires { try await Authority.rotateTunnel(store, by: 1) }
            let change = try accessChange(for: estate, in: session)
            guard retires else { return try await keepOldHosts(change) }
            // Remove the locks of hosts that died during a backup.
            try await change.repository.unlock(includingLive: true, using: session.line.password)
            // The backup may come from an unfinished rotation, whose credentials the old hosts received later.
            try await BackupKeys.generateNext(in: store)
            try await change.grantNew()
            try await change.revokeFormer()
            return true
        } catch {
            var failure = Failure.of(error, while: "replacing the old hosts' keys")
            failure.next = failure.next?.replacingBytes("the same command again", with: "`trivet backup rotate`")
            dialogue.say("warning: \(failure)")
            dialogue.say(
                "The old hosts may still reach the backups. Do not run them alongside the new hosts."
            )
            return false
        }
    }

    /// Returns whether the recovered credentials still open the repository.
    private func keepOldHosts(_ change: BackupAccessChange) async throws -> Bool {
        dialogue.say("The old hosts keep their access. Do not run them alongside the new hosts.")
        guard try await change.repository.list(using: change.keys().current.password) == nil else { return true }
        dialogue.say("warning: the hosts' credentials for the backups were replaced after this backup was made.")
        return false
    }

    private func accessChange(for recovered: RecoveredEstate, in session: RecoverySession) throws -> BackupAccessChange
    {
        guard let estate = estateFile(in: recovered)?.estate else {
            throw Failure(.invalid, "the backup contains no valid estate file", next: "run `trivet check` in \(into)")
        }
        return BackupAccessChange(
            estate: estate.name,
            directory: into,
            store: store,
            appendOnly: estate.backup?.appendOnly ?? false,
            session: session,
            repository: session.keys,
            dialogue: dialogue
        )
    }

    private func write(_ files: [String: String]) throws {
        for (path, text) in files.sorted(by: { $0.key < $1.key }) {
            try ConfinedDirectory(into).write(bytes: StoredFile.decode(text), to: path)
        }
    }

    private func save(_ line: RecoveryKey, at path: String) throws {
        try RecoverySource.write("# of the recovery sheet\n\(line.line.reveal())\n", to: path, mode: 0o600)
    }
}
