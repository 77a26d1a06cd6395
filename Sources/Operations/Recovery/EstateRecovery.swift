import Estate
import FoundationEssentials
import Hosts
package import Trust
import Workspace

/// Writes an estate's directory and the operator's key from the backups.
package struct EstateRecovery {
    let source: RecoverySource
    /// The directory to create.
    let into: String

    package init(source: RecoverySource, into: String) {
        self.source = source
        self.into = into
    }

    private var dialogue: any Dialogue { source.dialogue }

    package func run(_ line: RecoveryLine) async throws {
        let estate = try await source.estate(line)
        try RecoverySource.makePrivateDirectory(into)
        try write(estate.files)
        for warning in estate.warnings { dialogue.say(warning) }
        if estate.files[Workspace.lastImages] == nil {
            dialogue.say(
                "The backup does not say what ran: services will begin with what their images' tags lead to now."
            )
        }
        try save(line, at: "\(into)/age.key")
        await replaceHosts(line)
        let key = OperatorKey()
        if key.exists {
            dialogue.say("\(key.path) is left as it is; the sheet's key lies in \(into)/age.key")
        } else {
            try HostFile.makeDirectory(HostFile.parent(of: key.path))
            try FileManager.default.moveItem(atPath: "\(into)/age.key", toPath: key.path)
        }
        dialogue.say(
            """
            \(into) holds the estate as it was applied last. Now, there:
              1. write the new servers under `hosts:` in trivet.yaml
              2. trivet trust --replace
              3. trivet apply --skip stacks
              4. trivet restore --all
              5. trivet apply
            """
        )
    }

    /// Who only tries the sheet must not take the backups from hosts that live.
    private func replaceHosts(_ line: RecoveryLine) async {
        guard
            dialogue.assumeYes
                || dialogue.isInteractive
                    && dialogue.confirm(
                        "Are the old hosts given up? They get no visitors then, and save nothing any more."
                    )
        else { return dialogue.say("The old hosts can go on as before: start none of them beside the new ones.") }
        let store = SecretStore(directory: into, key: OperatorKey(environment: ["TRIVET_KEY": "\(into)/age.key"]))
        do {
            try await Authority.replaceHosts(store, by: 1)
            try await source.admit(try Authority(directory: into, secrets: try await store.load()).backupPassword, line)
        } catch {
            // The old password opens it as before, and nothing else is in the way of a recovery.
            try? await Authority.replaceHosts(store, by: -1)
            dialogue.say("\(error)\nThe old hosts could still save there: start none of them beside the new ones.")
        }
    }

    private func write(_ files: [String: String]) throws {
        for (path, text) in files.sorted(by: { $0.key < $1.key }) {
            try ConfinedDirectory(into).write(text, to: path)
        }
    }

    private func save(_ line: RecoveryLine, at path: String) throws {
        try RecoverySource.write("# of the recovery sheet\n\(line.line.reveal())\n", to: path, mode: 0o600)
    }
}
