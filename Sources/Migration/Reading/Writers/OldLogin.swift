import Escaping

/// A user of the old server who can send files over SSH, SFTP or FTP.
struct OldLogin {
    let user: String
    let home: String
    /// The lines of the user's `authorized_keys`.
    let keys: [String]
    /// The `ForceCommand` of sshd, such as `internal-sftp`.
    let forcedCommand: String?
    /// The `ChrootDirectory` of sshd.
    let chroot: String?
    private let ways: [String]

    init?(_ user: String, on old: OldServer) {
        let lines = old.lines("login", user)
        func values(_ key: String) -> [String] {
            lines.filter { $0.bytes(before: " ") == key }.compactMap { $0.bytes(after: " ") }
        }
        guard let home = values("home").first else { return nil }
        self.user = user
        self.home = home
        keys = values("key")
        forcedCommand = values("command").first
        chroot = values("chroot").first
        ways = values("way")
    }

    var usesFTP: Bool { ways.contains("ftp") }

    /// Describes how the user logs in, such as `SSH with a key or FTP`.
    var methods: String {
        let protocolName = forcedCommand?.hasBytePrefix("internal-sftp") == true ? "SFTP" : "SSH"
        var methods: [String] = keys.isEmpty ? [] : ["\(protocolName) with a key"]
        if ways.contains("password") { methods.append("\(protocolName) with a password") }
        if ways.contains("restricted") { methods.append("SSH with a restricted shell") }
        if usesFTP { methods.append("FTP") }
        return methods.joined(separator: " or ")
    }
}
