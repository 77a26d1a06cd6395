package import Planning

extension SSHLogins: HostResource {
    private static let server = "/usr/sbin/sshd"
    private static let mainFile = "/etc/ssh/sshd_config"
    /// A name with a wildcard may match no file, so the line can stay when the file is removed.
    private static let include = "Include \(path)*\n"

    package func observe() async throws -> Observed {
        Observed(saved: HostFile.text(Self.path), refusesPasswords: try await Self.refusesPasswords())
    }

    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        // With socket activation, sshd's own directory may not exist yet.
        try HostFile.makeDirectory("/run/sshd")
        try HostFile.write(Self.path, Array(Self.text.utf8))
        // Some providers replace Debian's main file with one that includes nothing.
        if try await !Self.refusesPasswords(), let main = HostFile.read(Self.mainFile),
            !main.starts(with: Self.include.utf8)
        {
            try HostFile.write(Self.mainFile, Array(Self.include.utf8) + main)
        }
        guard try await Self.refusesPasswords() else {
            let check = try await Shell.run(Command(Self.server, ["-t"]))
            try HostFile.remove(Self.path)
            throw Failure(
                .refused,
                "the SSH server would still accept passwords, so its settings were not changed",
                words: Failure.tail(check.errors),
                next: "check `sshd -T` on the host, then run `trivet apply` again"
            )
        }
        try await Self.reload()
    }

    static func retire() async throws {
        try HostFile.remove(path)
        try await reload()
    }

    private static func reload() async throws { try await Systemd.act("try-reload-or-restart", "ssh.service") }

    private static func refusesPasswords() async throws -> Bool {
        guard HostFile.exists(server) else { return false }
        let stranger = "user=root,host=stranger.invalid,addr=192.0.2.1"
        let settings = try await Shell.run(Command(server, ["-T", "-C", stranger], timeout: 10)).lines
        return ["passwordauthentication no", "kbdinteractiveauthentication no"].allSatisfy(settings.contains)
    }
}
