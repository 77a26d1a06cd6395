import ArgumentParser
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems
import Trust

/// `trivet recover`
struct RecoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Bring an estate back of which nothing is left but its backups and the recovery sheet.",
        discussion: """
            Writes the estate's directory and your key as they were, and says how to go on with new servers. Old ones that are
            given up get no visitors and save nothing any more, should they come back. restic must be installed here. The line may
            come by standard input.

            EXAMPLES
              trivet recover sftp:box@backup.example:/trivet
              trivet recover sftp:box@backup.example:/trivet --into weather-watch
            """
    )

    @Argument(help: "Where the backups are, as the sheet says.") var place: String
    @Option(help: ArgumentHelp("A directory that is made.", valueName: "path"), completion: .directory) var into =
        "estate"
    @Option(help: ArgumentHelp("The login that the sheet names, for REST and S3.", valueName: "name")) var user: String?
    @Flag(name: [.customShort("y"), .long], help: "Do not ask.") var yes = false

    func run() async throws {
        guard let target = BackupTarget(place) else {
            throw Failure(.invalid, "`\(place)` is no place for backups", next: "write it as the recovery sheet does")
        }
        guard !HostFile.exists(into) else {
            throw Failure(.invalid, "there is a directory \(into) already", next: "name another: --into PATH")
        }
        let line = try await RecoveryLine(try BackupSheetCommand.ask())
        let login = try user.map { user in
            (user: user, name: "login", password: Secret(try BackupSheetCommand.ask("The password of \(user): ")))
        }
        let source = RecoverySource(target: target, login: login, yes: yes)
        let estate = try await source.estate(line)
        try RecoverySource.makePrivateDirectory(into)
        try write(estate.files)
        for warning in estate.warnings { Terminal.say(warning) }
        if estate.files[Workspace.lastImages] == nil {
            Terminal.say(
                "The backup does not say what ran: services will begin with what their images' tags lead to now."
            )
        }
        try save(line, at: "\(into)/age.key")
        await replaceHosts(source, line)
        let key = OperatorKey()
        if key.exists {
            Terminal.say("\(key.path) is left as it is; the sheet's key lies in \(into)/age.key")
        } else {
            try HostFile.makeDirectory(HostFile.parent(of: key.path))
            try FileManager.default.moveItem(atPath: "\(into)/age.key", toPath: key.path)
        }
        Terminal.say(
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
    private func replaceHosts(_ source: RecoverySource, _ line: RecoveryLine) async {
        guard
            yes
                || Terminal.isInteractive
                    && Terminal.confirm(
                        "Are the old hosts given up? They get no visitors then, and save nothing any more."
                    )
        else { return Terminal.say("The old hosts can go on as before: start none of them beside the new ones.") }
        let store = SecretStore(directory: into, key: OperatorKey(environment: ["TRIVET_KEY": "\(into)/age.key"]))
        do {
            try await Authority.replaceHosts(store, by: 1)
            try await source.admit(try Authority(directory: into, secrets: try await store.load()).backupPassword, line)
        } catch {
            // The old password opens it as before, and nothing else is in the way of a recovery.
            try? await Authority.replaceHosts(store, by: -1)
            Terminal.say("\(error)\nThe old hosts could still save there: start none of them beside the new ones.")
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
