import Escaping
import Estate
import Hosts
import Planning
import Systems
import Trust
import Workspace

/// Gives the hosts and the recovery sheet their logins at the backup server, and creates the repository.
package struct BackupSetup: Workflow {
    package let context: OperationContext

    package init(_ context: OperationContext) { self.context = context }

    package func run() async throws {
        let known = try workspace.estate()
        guard let target = known.backup?.target else {
            throw Failure(
                .invalid,
                "the estate file says of no place for backups",
                next: "write `backup: sftp:box@backup.example:/trivet` there"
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
                "the hosts cannot save at \(target)",
                host: failure.host,
                words: [refusal, failure.words].compactMap(\.self).joined(separator: "\n"),
                next: "put these lines into `authorized_keys` there, then run the same command again:\n"
                    + logins.map { "      \($0)" }.joined(separator: "\n")
            )
        }
        if known.storesOwnBackups { say("warning: \(BackupTarget.insideWarning("\(target)"))") }
        say(
            "The hosts save at \(target) from now on. Next: `trivet backup run`, then print `trivet backup sheet`."
        )
    }

    /// Lines of `authorized_keys`: that of the hosts, and that of the recovery sheet.
    func logins(of estate: Estate) async throws -> [String] {
        let authority = try Authority(directory: workspace.directory, secrets: try await workspace.store.load())
        let files = #"restrict,command="internal-sftp" "#
        var hosts = files
        if case .sftp(_, let path) = estate.backup?.target, estate.backup?.appendOnly == true {
            // A colon would make a name of its own storages of what stands before it.
            let place = Paths.isAbsolute(path) ? path : "./\(path)"
            hosts = "restrict,command=\"rclone serve restic --stdio --append-only \(Quote.shellAlways(place))\" "
        }
        return [
            hosts + (try authority.backupLogin(of: estate.name).publicLine),
            files + (try await RecoveryLine().login().publicLine),
        ]
    }

    /// With the operator's own login, where that leads to a shell.
    ///
    /// - Returns: why it could not be done.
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
                case $line in *rclone*) command -v rclone > /dev/null || { echo 'rclone is missing there' >&2; exit 1; } ;; esac
                # A key that may do something else until now.
                { grep -vF "${line##*\\" }" .ssh/authorized_keys; echo "$line"; } > .ssh/authorized_keys.new &&
                    mv .ssh/authorized_keys.new .ssh/authorized_keys || exit
            done
            """
        var command = workspace.connector.command(login: "ssh://\(server)", script: script)
        command.input = logins.map { "\($0)\n" }.joined()
        let result = try await programs.run(command)
        return result.succeeded
            ? nil : Failure.tail(result.errors.isEmpty ? "no shell at \(server)" : result.errors, lines: 2)
    }
}
