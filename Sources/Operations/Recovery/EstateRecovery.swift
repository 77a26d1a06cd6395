import Estate
import FoundationEssentials
import Hosts
package import Trust
import Workspace

/// Recreates an estate's directory and the operator's key from the backups and the recovery sheet.
package struct EstateRecovery {
    let source: RecoverySource
    /// The directory to create.
    let into: String

    package init(source: RecoverySource, into: String) {
        self.source = source
        self.into = into
    }

    private var dialogue: any Dialogue { source.dialogue }

    package func run(_ line: RecoveryKey) async throws {
        let estate = try await source.estate(line)
        try RecoverySource.makePrivateDirectory(into)
        try write(estate.files)
        for warning in estate.warnings { dialogue.say(warning) }
        if estate.files[Workspace.lastImages] == nil {
            dialogue.say(
                "The backup does not list the images that were running. Services will start with the images that their tags point to now."
            )
        }
        try save(line, at: "\(into)/age.key")
        await replaceHosts(line)
        let key = OperatorKey()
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
              3. trivet apply --skip stacks
              4. trivet restore --all
              5. trivet apply
            """
        )
    }

    /// Revokes the old hosts' access after a confirmation. Merely testing the recovery sheet must not lock running
    /// hosts out of the backups.
    private func replaceHosts(_ line: RecoveryKey) async {
        guard
            dialogue.assumeYes
                || dialogue.isInteractive
                    && dialogue.confirm(
                        "Retire the old hosts? They will no longer receive traffic or make backups."
                    )
        else { return dialogue.say("The old hosts keep their access. Do not run them alongside the new hosts.") }
        let store = SecretStore(directory: into, key: OperatorKey(environment: ["TRIVET_KEY": "\(into)/age.key"]))
        do {
            try await Authority.replaceHosts(store, by: 1)
            try await source.admit(try Authority(directory: into, secrets: try await store.load()).backupPassword, line)
        } catch {
            // Go back to the old hosts' credentials and continue the recovery, because their password still opens the
            // repository.
            try? await Authority.replaceHosts(store, by: -1)
            dialogue.say(
                "\(error)\nThe old hosts can still write to the repository. Do not run them alongside the new hosts."
            )
        }
    }

    private func write(_ files: [String: String]) throws {
        for (path, text) in files.sorted(by: { $0.key < $1.key }) {
            try ConfinedDirectory(into).write(text, to: path)
        }
    }

    private func save(_ line: RecoveryKey, at path: String) throws {
        try RecoverySource.write("# of the recovery sheet\n\(line.line.reveal())\n", to: path, mode: 0o600)
    }
}
