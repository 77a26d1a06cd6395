import ArgumentParser
import Estate
import Hosts
import Operations
import Planning
import Systems
import Trust

struct RecoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Recover a lost estate from its backups and the recovery sheet.",
        discussion: """
            The command restores the estate's directory and your key, and explains how to continue with new servers.
            If you still have the estate, `trivet restore` gets its data back, and `trivet db recover` restarts a
            database cluster that has lost its quorum.

            It asks whether to retire the old hosts. A retired host loses its backup password and SSH key at once, even
            if it is still running, and receives none of the recovered estate's visitors. --yes retires the old hosts
            without asking, so leave it out if you are only testing the recovery sheet.

            The command shows the SSH host keys of an `sftp:` server, and asks you to compare them with the sheet. --yes
            does not skip this question. Use --fingerprint for that.

            restic must be installed on this machine. The recovery line can also come from standard input, where a line
            can have at most \(InputLimit.line.amount).

            EXAMPLES
              trivet recover sftp:box@backup.example:/trivet
              trivet recover sftp:box@backup.example:/trivet --into weather-watch
            """
    )

    @Argument(help: "The backup location, as printed on the recovery sheet.") var place: String
    @Option(help: ArgumentHelp("Create this directory for the estate.", valueName: "path"), completion: .directory)
    var into =
        "estate"
    @Option(
        help: ArgumentHelp("Log in to a REST or S3 server as this user, who is named on the sheet.", valueName: "name")
    ) var user: String?
    @Option(
        help: ArgumentHelp(
            "Accept the backup server's SSH host key with this fingerprint from the sheet.",
            valueName: "sha256"
        )
    )
    var fingerprint: String?
    @Flag(
        name: [.customShort("y"), .long],
        help: "Revoke the old hosts' access to the backups without asking, even if they still run."
    ) var yes = false

    func run() async throws {
        guard let target = BackupTarget(place) else {
            throw Failure(
                .invalid,
                "`\(place)` is not a valid backup location",
                next: "copy it from the recovery sheet"
            )
        }
        guard !HostFile.exists(into) else {
            throw Failure(.invalid, "the directory \(into) already exists", next: "choose another with --into PATH")
        }
        let line = try await RecoveryKey(try Terminal.askSecret(RecoverySheet.question))
        let login = try user.map { user in
            ResticAccess.Login(
                user: user,
                secretName: "login",
                password: Secret(try Terminal.askSecret("The password of \(user): "))
            )
        }
        let source = RecoverySource(
            target: target,
            login: login,
            fingerprint: fingerprint,
            dialogue: TerminalDialogue(assumeYes: yes)
        )
        try await EstateRecovery(source: source, into: into).run(line)
    }
}
