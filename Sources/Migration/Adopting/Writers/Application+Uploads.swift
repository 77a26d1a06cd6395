import Escaping
import Estate

/// Prepares an SSH server for the users who upload files to a site. It has the same users, keys, limits and paths as
/// the old server, and runs only after the operator has added its Compose file to the stack.
extension Application {
    private static let uploadsFile = "uploads.yaml"

    /// - Returns: the users who can log in and write to the site's directories.
    mutating func decideOnLogins(on old: OldServer, in estate: Estate) -> [String] {
        var seen: Set<String> = []
        let evidence = (facts(.recent, on: old) + facts(.uploader, on: old)).filter { seen.insert($0.value).inserted }
        var uploaders: [OldLogin] = []
        for fact in evidence {
            guard let login = OldLogin(fact.value, on: old) else { continue }
            guard !old.lines("host", "operator").contains(login.user) else {
                note("Your own login \(login.user) can write to the site. After the move, use `trivet volume upload`.")
                continue
            }
            uploaders.append(login)
            let activity = fact.kind == .recent ? "has recently changed" : "can write to"
            decide(
                MoveDecision.name("uploads", for: login.user),
                "The user \(login.user) can log in over \(login.methods), and \(activity) \(fact.source). "
                    + "After the move, such uploads would reach only the old copy. \(uploadSteps(for: login, in: estate))"
            )
        }
        if !uploaders.isEmpty { addUploadsService(for: uploaders, isPrivate: estate.edge.cloudflare != nil) }
        return evidence.filter { OldLogin($0.value, on: old) != nil }.map(\.value)
    }

    private func uploadSteps(for login: OldLogin, in estate: Estate) -> String {
        let directory = "stacks/\(name)"
        var steps = "To keep them, add \(directory)/\(Self.uploadsFile) to the stack's `compose` list, and "
        if estate.edge.cloudflare != nil {
            steps += "`private_ports: { 2222: uploads:22 }` to the stack. Run `trivet apply`. "
            steps += "After the move, upload through the tunnel to port 2222 of \(estate.network.service)"
        } else {
            steps += "2222 to `network.open`. Run `trivet apply`. After the move, upload to port 2222 of the estate"
        }
        steps += ", with the same user and path, and accept the new host key."
        if login.keys.isEmpty {
            steps += " Passwords do not move, so add a public key to \(directory)/keys-\(login.user)."
        }
        if login.usesFTP { steps += " For a device that only speaks FTP, see docs/guides/publish-ports.md." }
        return steps
    }

    /// - Parameter isPrivate: whether the devices connect through the tunnel, so that no port must be published.
    private mutating func addUploadsService(for logins: [OldLogin], isPrivate: Bool) {
        sites.image?.require(["openssh-server", "rsync"])
        sites.image?.add(users: logins.map(\.user))
        files["uploads-sshd.conf"] = Self.sshConfiguration(for: logins)
        files["start-uploads"] = Self.startScript(for: logins)
        var mounts = volumeMounts(for: sites.directories)
        mounts += [
            "upload-host-key:/etc/ssh/host", "./uploads-sshd.conf:/etc/ssh/sshd_config:ro",
            "./start-uploads:/usr/local/bin/start-uploads:ro",
        ]
        for login in logins {
            files["keys-\(login.user)"] = (["# The public keys of \(login.user)."] + login.keys + [""]).joined(
                separator: "\n"
            )
            mounts.append("./keys-\(login.user):/etc/ssh/keys/\(login.user):ro")
        }
        var service = YAMLValue.texts(["image": plan.build ?? "", "stop_signal": "SIGTERM"])
        service["command"] = .inline(.texts(["sh", "/usr/local/bin/start-uploads"]))
        service["volumes"] = .texts(mounts)
        if !isPrivate { service["ports"] = .inline(.texts(["2222:22"])) }
        var document = YAMLValue.mapping([])
        document.set(["services", "uploads"], to: service)
        document.set(["volumes", "upload-host-key"], to: .mapping([]))
        files[Self.uploadsFile] = "# Accepts uploads over SSH. MOVING.md says how to turn it on.\n" + document.block
    }

    private static func sshConfiguration(for logins: [OldLogin]) -> String {
        var lines = [
            "HostKey /etc/ssh/host/key", "AuthorizedKeysFile /etc/ssh/keys/%u", "AuthenticationMethods publickey",
            "AllowUsers \(logins.map(\.user).joined(separator: " "))", "DisableForwarding yes",
            "Subsystem sftp internal-sftp",
        ]
        for login in logins {
            let limits = [
                login.forcedCommand.map { "ForceCommand \($0)" }, login.chroot.map { "ChrootDirectory \($0)" },
            ]
            lines += ["", "Match User \(login.user)"] + limits.compactMap { $0.map { "    \($0)" } }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func startScript(for logins: [OldLogin]) -> String {
        // sshd refuses an account whose password is locked with `!`, even if it logs in with a key.
        let accounts: [String] = logins.map { login in
            let home = Quote.shell(login.home)
            return "mkdir -p \(home) && usermod -p '*' -s /bin/bash -d \(home) \(Quote.shell(login.user))"
        }
        return """
            #!/bin/sh
            set -e
            \(accounts.joined(separator: "\n"))
            mkdir -p /run/sshd
            [ -e /etc/ssh/host/key ] || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/host/key
            exec /usr/sbin/sshd -D -e

            """
    }
}
