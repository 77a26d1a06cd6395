import Escaping
package import Estate
import Planning

/// Describes restic's access to a repository: a directory of credential files, and a wrapper script that uses them.
package struct ResticAccess: Sendable {
    /// The variable that tells the wrapper script how long restic may wait for a lock by itself.
    package static let lockWait = "TRIVET_LOCK_WAIT"

    package var directory: String
    package var target: BackupTarget
    /// Whether the SSH login is restricted to an append-only rclone server. SFTP has no append-only permission.
    package var appendOnly: Bool
    package var trivet: String = HostPaths.binary

    package init(directory: String, target: BackupTarget, appendOnly: Bool = false) {
        self.directory = directory
        self.target = target
        self.appendOnly = appendOnly
    }

    package var password: String { "\(directory)/password" }
    package var key: String { "\(directory)/key" }
    package var knownHosts: String { "\(directory)/known_hosts" }

    /// The credentials for a REST or S3 repository.
    package struct Login: Sendable {
        package var user: String
        package var secretName: String
        package var password: Secret

        package init(user: String, secretName: String, password: Secret) {
            self.user = user
            self.secretName = secretName
            self.password = password
        }
    }

    /// Returns the wrapper script that runs restic on the repository.
    ///
    /// - Parameters:
    ///   - login: the user and password for a REST server, or the key ID and secret key for S3.
    ///   - host: the name for restic's locks. Providers give several servers the same hostname, and restic on one of
    ///     them would remove the live locks of the others, because it finds no such process.
    package func script(login: Login? = nil, on host: String? = nil) -> SealedText {
        let environment = """
            #!/bin/sh
            # restic with the estate's repository. Try: \(directory)/restic snapshots
            export TZ=UTC RESTIC_PASSWORD_FILE=\(Quote.shell(password))
            export RESTIC_CACHE_DIR="${RESTIC_CACHE_DIR:-/var/cache/trivet-backup}"
            # Each snapshot of CephFS is a device of its own, which says nothing about its files.
            export RESTIC_FEATURES=device-id-for-hardlinks
            # Who removes old backups is alone with them; from 0.16 on others can wait for that.
            restic --retry-lock 10m version > /dev/null 2>&1 && set -- --retry-lock "${\(Self.lockWait):-10m}" "$@"

            """
        let options = secureShell.map { shell in
            appendOnly
                ? "-o rclone.program=\(Quote.shell("\(shell) rclone")) "
                : "-o sftp.command=\(Quote.shell("\(shell) -s sftp")) "
        }
        let naming: String? = host.map { "unshare --uts \(Quote.shell(trivet)) as-host \(Quote.shell($0)) " }
        let call = "\nexec \(naming ?? "")restic \(options ?? "")\"$@\"\n"
        return SealedText(parts: [.text(environment)] + repository(login) + [.text(call)])
    }

    /// Quotes a path for the shell. A path that starts with `~` stays unquoted, so that the shell expands it to the
    /// directory where existing backups are.
    private static func word(for path: String) -> String { path.hasBytePrefix("~") ? path : Quote.shell(path) }

    private func repository(_ login: Login?) -> [SealedText.Part] {
        switch (target, login) {
        case (.sftp(.remote(_, let host, _), let path), _):
            [.text("export RESTIC_REPOSITORY=\(appendOnly ? "rclone" : "sftp:\(host)"):\(Self.word(for: path))")]
        case (.s3, let login?):
            [
                .text(
                    "export RESTIC_REPOSITORY=\(Quote.shell("\(target)")) AWS_ACCESS_KEY_ID=\(Quote.shell(login.user))"
                ),
                .text(" AWS_SECRET_ACCESS_KEY="),
                .secret(name: login.secretName, Secret(Quote.shell(login.password.reveal()))),
            ]
        case (.rest(let place), let login?):
            // Older versions of restic accept REST credentials only in the URL.
            [
                .text("export RESTIC_REPOSITORY=rest:\(place.bytes(before: "/"))//\(Escape.url(login.user)):"),
                .secret(name: login.secretName, Secret(Escape.url(login.password.reveal()))),
                .text("@\(Quote.shell(place.bytes(after: "//") ?? ""))"),
            ]
        default: [.text("export RESTIC_REPOSITORY=\(Quote.shell("\(target)"))")]
        }
    }

    /// A shell wrapper that keeps SSH's output open for 0.2 s after a failure. Without it, restic may exit before it
    /// has printed SSH's error. The wrapper avoids double quotes, because restic reads its options as CSV.
    private static let lingerOnFailure = "sh -fc '$@ || { sleep 0.2; exit 255; }' sh"

    /// The `ssh` command for an SFTP repository. It uses only this directory's keys, and ignores the user's SSH
    /// settings.
    private var secureShell: String? {
        guard case .sftp(.remote(let user, let host, let port), _) = target else { return nil }
        let settings = [
            "BatchMode=yes", "IdentitiesOnly=yes", "StrictHostKeyChecking=yes", "UserKnownHostsFile=\(knownHosts)",
            "GlobalKnownHostsFile=none", "ConnectTimeout=10", "ServerAliveInterval=15", "LogLevel=ERROR",
        ].map { "-o \($0)" }
        let place = (user.map { ["-l \($0)"] } ?? []) + (port.map { ["-p \($0)"] } ?? [])
        return ([Self.lingerOnFailure, "ssh -F none -i \(key)"] + settings + place + [host]).joined(separator: " ")
    }
}
