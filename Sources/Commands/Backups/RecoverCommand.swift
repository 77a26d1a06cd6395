import ArgumentParser
import Estate
import Hosts
import Operations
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
        let line = try await RecoveryLine(try Terminal.askSecret(RecoverySheet.question))
        let login = try user.map { user in
            ResticAccess.Login(
                user: user,
                secretName: "login",
                password: Secret(try Terminal.askSecret("The password of \(user): "))
            )
        }
        let source = RecoverySource(target: target, login: login, dialogue: TerminalDialogue(assumeYes: yes))
        try await EstateRecovery(source: source, into: into).run(line)
    }
}
