import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Timeouts
import Trust

/// The SSH server that stores the backups. Trivet needs only SFTP there, because storage services offer no shell.
struct BackupServer: Sendable {
    private static let keysPath = ".ssh/authorized_keys"
    /// The files from which sshd reads keys by default.
    static let keyFiles = [keysPath, "\(keysPath)2"]

    let address: SSHTarget
    /// A private directory on this machine, with the server's pinned host keys in `known_hosts`.
    let directory: String
    /// The SSH options of each login that may edit `authorized_keys`, in the order in which they are tried.
    private let editors: [[String]]

    /// - Parameters:
    ///   - sheetKey: the path of the recovery sheet's private key.
    ///   - connector: the operator's own SSH settings, which are tried first, or nil in a recovery.
    init(_ address: SSHTarget, directory: String, sheetKey: String, connector: Connector?) {
        self.address = address
        self.directory = directory
        let sheet = Self.login(withKey: sheetKey)
        editors = connector.map { [$0.configurationArguments, sheet] } ?? [sheet, []]
    }

    /// Returns the line of `authorized_keys` that lets a key reach only files, or only add to the repository.
    static func line(for key: SSHKey, appendingOnlyTo path: String? = nil) -> String {
        guard let path else { return "restrict,command=\"internal-sftp\" \(key.publicLine)" }
        // Prefix a relative path with `./`, or rclone would treat the text before a colon as the name of a remote.
        let place = Quote.shell(Paths.isAbsolute(path) ? path : "./\(path)")
        return "restrict,command=\"rclone serve restic --stdio --append-only \(place)\" \(key.publicLine)"
    }

    /// Logs in with a key, and returns whether the server accepts it.
    ///
    /// - Throws: ``Failure`` if the server gives neither answer, for example because it is down.
    func accepts(_ key: SSHKey) async throws -> Bool {
        let file = "\(directory)/tested-key"
        try RecoverySource.write(key.privateText.reveal(), to: file, mode: 0o600)
        let result = try await Shell.run(Command("ssh", ["-s"] + arguments(Self.login(withKey: file)) + ["sftp"]))
        // ssh exits with 255 on its own errors. Any other status comes from a program that ran after the login.
        guard result.status == 255 else { return true }
        guard !SSHFailure.isRefusedLogin(result.errors) else { return false }
        throw Failure(
            .unreachable,
            "a login to the backup server \(address) could not be tested",
            words: Failure.tail(result.errors, lines: 4),
            next: "check that the server is running, then run the same command again"
        )
    }

    /// Whether the server's shell reports that rclone is not installed. A server without a shell reports nothing.
    func lacksRclone() async throws -> Bool {
        let script = "sh -c \(Quote.shell("command -v rclone > /dev/null || echo no-rclone"))"
        return try await Shell.run(Command("ssh", arguments(editors[0]) + [script])).lines.contains("no-rclone")
    }

    /// Changes `authorized_keys`, and returns its new content. The file is replaced in one step, so a full disk or a
    /// lost connection leaves it as it was.
    @discardableResult
    func editKeys(_ change: (inout AuthorizedKeys) async throws -> Void) async throws -> AuthorizedKeys {
        let (present, login) = try await readKeys(in: Self.keysPath)
        let before = present ?? AuthorizedKeys()
        var keys = before
        try await change(&keys)
        if keys != before { try await write(keys, isNew: present == nil, as: login) }
        return keys
    }

    /// Returns the keys in one of ``keyFiles``.
    func keys(in path: String) async throws -> [AuthorizedKeys.Entry] { try await readKeys(in: path).file?.keys ?? [] }

    /// Downloads a key file with the first login that can.
    private func readKeys(in path: String) async throws -> (file: AuthorizedKeys?, login: [String]) {
        var refusal: Failure?
        for login in editors {
            do { return (try await download(path, as: login), login) } catch let failure as Failure {
                refusal = refusal ?? failure
            }
        }
        throw refusal ?? Failure(.refused, "there is no login for \(address)")
    }

    /// Returns nil if the server has no such file.
    private func download(_ path: String, as login: [String]) async throws -> AuthorizedKeys? {
        let copy = "\(directory)/authorized_keys"
        try? FileManager.default.removeItem(atPath: copy)
        let result = try await sftp(["get \(path) \(Quote.sshOption(copy))"], as: login)
        if result.succeeded, let bytes = try GuardedFiles().read(copy) { return AuthorizedKeys(bytes) }
        guard result.errors.contains("\(path)\" not found") else { throw failure(path, "read", result) }
        return nil
    }

    private func write(_ keys: AuthorizedKeys, isNew: Bool, as login: [String]) async throws {
        let copy = "\(directory)/authorized_keys"
        try HostFile.write(copy, keys.bytes, mode: "0600", owner: nil, group: nil)
        let upload = "\(Self.keysPath).trivet-new"
        // sftp ignores the failure of a command that starts with `-`. Its `rename -l` never replaces a file.
        let preparation = isNew ? ["-mkdir .ssh", "-chmod 700 .ssh"] : []
        let rename = "rename \(isNew ? "-l " : "")\(upload) \(Self.keysPath)"
        let commands = ["put \(Quote.sshOption(copy)) \(upload)", "-chmod 600 \(upload)", rename]
        let result = try await sftp(preparation + commands, as: login)
        guard result.succeeded else { throw failure(Self.keysPath, "written", result) }
    }

    private func failure(_ path: String, _ verb: String, _ result: CommandResult) -> Failure {
        Failure(
            .refused,
            "`\(path)` on \(address) could not be \(verb)",
            words: Failure.tail(result.errors, lines: 2)
        )
    }

    private func sftp(_ commands: [String], as login: [String]) async throws -> CommandResult {
        let input = commands.map { "\($0)\n" }.joined()
        return try await Shell.run(Command("sftp", ["-b", "-"] + arguments(login), input: input))
    }

    /// The options for a login with one key, which ignore the operator's SSH configuration and agent.
    private static func login(withKey file: String) -> [String] {
        ["-F", "none", "-i", file, "-o", "IdentitiesOnly=yes", "-o", "IdentityAgent=none"]
    }

    /// The options and destination for `ssh` and `sftp`. The server is untrusted, so nothing is forwarded to it.
    private func arguments(_ login: [String]) -> [String] {
        guard case .remote(let user, let host, let port) = address else { return [] }
        var settings = [
            "BatchMode=yes", "StrictHostKeyChecking=yes", "GlobalKnownHostsFile=none", "LogLevel=ERROR",
            "UserKnownHostsFile=\(Quote.sshOption("\(directory)/known_hosts")) ~/.ssh/known_hosts",
            "ConnectTimeout=\(10 * TimeoutFactor.current)", "RemoteCommand=none", "RequestTTY=no", "ForwardAgent=no",
            "ForwardX11=no", "ClearAllForwardings=yes",
        ]
        if let user { settings.append("User=\(user)") }
        if let port { settings.append("Port=\(port)") }
        let options: [String] = settings.flatMap { ["-o", $0] }
        return login + options + ["--", host]
    }
}
