import Escaping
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
        guard let target = known.backup?.target else {
            throw Failure(
                .invalid,
                "the estate file does not name a backup repository",
                next: "add `backup: sftp:box@backup.example:/trivet` to the estate file"
            )
        }
        let logins = try await logins(of: known)
        let refusal = try await authorise(logins, target)
        try await apply(Selection(only: [BackupsSystem.name]), for: "trivet backup init")
        do {
            try await BackupClient(context).run(BackupCommands.prepare(target))
        } catch let failure as Failure where refusal != nil {
            throw Failure(
                .refused,
                "the hosts cannot back up to \(target)",
                host: failure.host,
                words: [refusal, failure.words].compactMap(\.self).joined(separator: "\n"),
                next: "add these lines to `authorized_keys` on the backup server, then run the same command again:\n"
                    + logins.map { "      \($0)" }.joined(separator: "\n")
            )
        }
        if known.storesOwnBackups { say("warning: \(BackupTarget.insideWarning("\(target)"))") }
        say(
            "The hosts now back up to \(target). Next: `trivet backup run`, then print `trivet backup sheet`."
        )
    }

    /// Returns two `authorized_keys` lines, one for the hosts and one for the recovery sheet.
    func logins(of estate: Estate) async throws -> [String] {
        let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
        let files = #"restrict,command="internal-sftp" "#
        var hosts = files
        if case .sftp(_, let path) = estate.backup?.target, estate.backup?.appendOnly == true {
            // Prefix a relative path with `./`, or rclone would treat the text before a colon as the name of a remote.
            let place = Paths.isAbsolute(path) ? path : "./\(path)"
            hosts = "restrict,command=\"rclone serve restic --stdio --append-only \(Quote.shellAlways(place))\" "
        }
        return [
            hosts + (try authority.backupLogin(of: estate.name).publicLine),
            files + (try await RecoveryKey().login().publicLine),
        ]
    }

    /// Adds the lines to `authorized_keys` on the backup server, which requires that the operator has shell access.
    ///
    /// - Returns: the error message if that failed.
    func authorise(_ logins: [String], _ target: BackupTarget) async throws
        -> String?
    {
        guard let server = target.server, case .remote = server else { return nil }
        let host = Host(name: HostKeyPinning.backup, ssh: server, address: "")
        let pins = KnownHosts(directory: workspace.directory)
        try pins.pin(try await pins.scanBackupServer(host), asking: dialogue)
        let script = """
            umask 077
            mkdir -p .ssh && touch .ssh/authorized_keys || exit
            while IFS= read -r line; do
                grep -qxF "$line" .ssh/authorized_keys && continue
                case $line in *rclone*) command -v rclone > /dev/null || { echo 'rclone is missing on the backup server' >&2; exit 1; } ;; esac
                # Replace any existing line for this key, which may have other restrictions.
                { grep -vF "${line##*\\" }" .ssh/authorized_keys; echo "$line"; } > .ssh/authorized_keys.new &&
                    mv .ssh/authorized_keys.new .ssh/authorized_keys || exit
            done
            """
        var command = workspace.connector.command(login: "ssh://\(server)", script: script)
        command.input = logins.map { "\($0)\n" }.joined()
        let result = try await programs.run(command)
        return result.succeeded
            ? nil : Failure.tail(result.errors.isEmpty ? "no shell access to \(server)" : result.errors, lines: 2)
    }
}
