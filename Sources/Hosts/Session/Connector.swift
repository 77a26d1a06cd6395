import Escaping
package import Estate
import FoundationEssentials
package import Planning
import Timeouts

/// Builds the OpenSSH commands that connect to hosts. They use the operator's keys, SSH agent and jump hosts, and the
/// host keys pinned in the estate's directory.
/// See docs/internals/apply.md, "SSH connections and timeouts".
package struct Connector: Sendable {
    /// The directory of the estate file.
    package var directory: String
    /// The path of the estate's own `ssh_config`, or nil to use the operator's SSH configuration.
    package var configuration: String?
    package var connectTimeout: Int
    /// The external addresses that the hosts' firewall admits (`network.admin`), or nil if they are unknown.
    package var admin: [String]?
    /// The directory below which the sockets of open connections are.
    var runtimeDirectory = ProcessInfo.processInfo.environment["XDG_RUNTIME_DIR"] ?? "/tmp"

    package init(directory: String, connectTimeout: Int = 5, admin: [String]? = nil) {
        self.directory = directory
        self.admin = admin
        self.connectTimeout = connectTimeout
        let own = "\(directory)/ssh_config"
        configuration = HostFile.exists(own) ? own : nil
    }

    package var knownHosts: String { "\(directory)/known_hosts" }

    /// The command that runs `script` as root on the host, in a POSIX shell.
    package func command(for host: Host, script: String, terminal: Bool = false) -> Command {
        command(for: host, script: script, terminal: terminal, settings: [])
    }

    /// The same command over a connection that stays open for the next few minutes. It must be started right away.
    package func sharedCommand(for host: Host, script: String, terminal: Bool = false) async -> Command {
        let settings = await SharedConnection(to: host.ssh, by: self)?.settings() ?? []
        return command(for: host, script: script, terminal: terminal, settings: settings)
    }

    private func command(for host: Host, script: String, terminal: Bool, settings: [String]) -> Command {
        // Trivet parses the messages and numbers that programs print. A person at a terminal keeps the host's locale.
        let asRoot = Self.asRoot(terminal ? script : "export LC_ALL=C.UTF-8 LANGUAGE=\n\(script)")
        guard host.ssh != .local else { return Command("sh", ["-c", asRoot]) }
        return ssh(to: host.ssh, settings: settings, terminal: terminal, running: "sh -c \(Quote.shell(asRoot))")
    }

    /// Logs in over a new TCP connection, even where the operator's configuration shares connections.
    package func freshLogin(to host: Host) -> Command {
        ssh(to: host.ssh, settings: ["ControlPath=none"], running: "true")
    }

    /// The operator's SSH configuration with connection sharing turned off. Unlike a command-line option, a
    /// configuration file also applies to jump hosts.
    var unsharedConfiguration: String { "ControlPath none\n" + includedConfiguration }

    /// The lines that include the operator's SSH configuration in another.
    var includedConfiguration: String {
        let files = configuration.map { [HostFile.followed($0)] } ?? ["~/.ssh/config", "/etc/ssh/ssh_config"]
        return files.map { "Include \(Quote.sshOption($0))\n" }.joined()
    }

    /// Connects as a session would, writes the server's host key into `file`, and leaves without logging in.
    ///
    /// It uses `ssh` because `ssh-keyscan` reads no configuration. `ssh` follows aliases, ports and jump hosts, and
    /// stores the key under the name that it will look up later.
    package func fetchHostKey(of target: SSHTarget, algorithms: String, into file: String) -> Command {
        let settings = [
            "UserKnownHostsFile=\(Quote.sshOption(file))", "StrictHostKeyChecking=accept-new",
            "HostKeyAlgorithms=\(algorithms)",
            "HashKnownHosts=no", "CheckHostIP=no", "VerifyHostKeyDNS=no", "ControlPath=none",
            "PreferredAuthentications=none", "LogLevel=INFO",
            "ConnectTimeout=\(30 * TimeoutFactor.current)",
        ]
        return ssh(to: target, settings: settings, running: "true")
    }

    /// A command line of `ssh` or `ssh-copy-id` that a person can paste, with the configuration that Trivet uses.
    package func pasteable(_ program: String, to target: SSHTarget) -> String {
        Command(program, configurationArguments + target.arguments).description
    }

    package var configurationArguments: [String] { configuration.map { ["-F", $0] } ?? [] }

    /// Builds the `ssh` command line that runs `command` on the target.
    ///
    /// - Parameter settings: SSH options that override Trivet's defaults. They go first, because OpenSSH uses the first
    ///   value of each option.
    func ssh(to target: SSHTarget, settings: [String] = [], terminal: Bool = false, running command: String)
        -> Command
    {
        let options = settings.flatMap { ["-o", $0] } + options(terminal: terminal)
        guard case .remote(let user, let name, let port) = target else { return Command("sh", ["-c", command]) }
        let login = (user.map { ["-l", $0] } ?? []) + (port.map { ["-p", "\($0)"] } ?? [])
        return Command("ssh", options + login + ["--", name, command])
    }

    /// The command that runs `script` on a machine outside the estate. `login` has the form `[USER@]NAME`.
    package func command(login: String, script: String) -> Command {
        // Accept a host key from either the estate's or the operator's `known_hosts`.
        let own = ["-o", "UserKnownHostsFile=\(Quote.sshOption(knownHosts)) ~/.ssh/known_hosts"]
        // The machine is untrusted, so disable any forwarding that the operator's configuration enables.
        let closed = ["ForwardAgent=no", "ForwardX11=no", "ClearAllForwardings=yes"].flatMap { ["-o", $0] }
        return Command("ssh", own + closed + options(terminal: false) + ["--", login, "sh -c \(Quote.shell(script))"])
    }

    func timeoutSetting(less seconds: Int = 0) -> String {
        "ConnectTimeout=\(max(1, connectTimeout - seconds) * TimeoutFactor.current)"
    }

    private func options(terminal: Bool) -> [String] {
        let factor = TimeoutFactor.current
        let settings = [
            "BatchMode=yes", timeoutSetting(), "ServerAliveInterval=5",
            "ServerAliveCountMax=\(3 * factor)",
            "StrictHostKeyChecking=yes", "UserKnownHostsFile=\(Quote.sshOption(knownHosts))",
            "GlobalKnownHostsFile=none",
            "LogLevel=ERROR", "RemoteCommand=none",
        ]
        return configurationArguments + [terminal ? "-t" : "-T"] + settings.flatMap { ["-o", $0] }
    }

    /// Wraps a script so that it runs as root, through passwordless `sudo` if necessary.
    private static func asRoot(_ script: String) -> String {
        let inner = Quote.shell(script)
        return """
            if [ "$(id -u)" = 0 ]; then exec sh -c \(inner); fi
            sudo -n true 2>/dev/null || { echo "\(Bootstrap.noSudo) $(id -un)"; exit 77; }
            exec sudo -n sh -c \(inner)
            """
    }
}

/// The handshake of a new connection, which uploads this Trivet binary if the host lacks it.
///
/// The upload is stored next to the installed binary until `trivet apply` installs it. A binary that cannot run on the
/// host is rejected at once.
enum Bootstrap {
    static let have = "trivet-have"
    static let noSudo = "trivet-no-sudo"
    static let copyFailed = "trivet-copy-failed"

    /// - Parameter digests: the SHA-256 of the program for each processor that the operator's machine can serve.
    static func script(digests: [Processor: String]) -> String {
        let values: KeyValuePairs<String, String> = [
            "DIGEST_AMD64": digests[.amd64] ?? "", "DIGEST_ARM64": digests[.arm64] ?? "",
            "TIMEOUT_FACTOR": "\(TimeoutFactor.current)",
        ]
        return ShellFile(PackageResources.bootstrap_sh).script("serve", values: values)
    }
}
