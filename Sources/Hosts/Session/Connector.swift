import Escaping
package import Estate
package import Planning
import Timeouts

/// How a host is reached: OpenSSH with the operator's own keys, agent and jump hosts, host keys pinned beside the estate.
/// See docs/internals/apply.md, "SSH connections and timeouts".
package struct Connector: Sendable {
    /// The directory of the estate file.
    package var directory: String
    /// Lies beside the estate when it needs other settings than the operator's.
    package var configuration: String?
    package var connectTimeout: Int
    /// The outside addresses that the hosts' firewall lets in; nil where no estate file tells.
    package var admin: [String]?

    package init(directory: String, connectTimeout: Int = 5, admin: [String]? = nil) {
        self.directory = directory
        self.admin = admin
        self.connectTimeout = connectTimeout
        let own = "\(directory)/ssh_config"
        configuration = HostFile.exists(own) ? own : nil
    }

    package var knownHosts: String { "\(directory)/known_hosts" }

    /// The command that runs `script` as root on the host, by a POSIX shell.
    package func command(for host: Host, script: String, terminal: Bool = false) -> Command {
        let asRoot = Self.asRoot(script)
        guard host.ssh != .local else { return Command("sh", ["-c", asRoot]) }
        return ssh(to: host.ssh, terminal: terminal, running: "sh -c \(Quote.shell(asRoot))")
    }

    /// Logs in over a new TCP connection, even where the operator's configuration shares connections.
    func freshLogin(to host: Host) -> Command { ssh(to: host.ssh, settings: ["ControlPath=none"], running: "true") }

    /// The operator's configuration with connection sharing turned off. Unlike an option, a configuration also reaches jump hosts.
    var unsharedConfiguration: String {
        let files = configuration.map { [$0] } ?? ["~/.ssh/config", "/etc/ssh/ssh_config"]
        return "ControlPath none\n" + files.map { "Include \(Quote.sshOption($0))\n" }.joined()
    }

    /// Connects as a session would, writes the server's host key into `file`, and leaves without logging in.
    ///
    /// `ssh-keyscan` reads no configuration. `ssh` follows aliases, ports and jump hosts, and stores the key under the name that it
    /// will look for later.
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

    /// - Parameter settings: go before Trivet's usual ones, and OpenSSH takes the first value of each.
    private func ssh(to target: SSHTarget, settings: [String] = [], terminal: Bool = false, running command: String)
        -> Command
    {
        let options = settings.flatMap { ["-o", $0] } + options(terminal: terminal)
        guard case .remote(let user, let name, let port) = target else { return Command("sh", ["-c", command]) }
        let login = (user.map { ["-l", $0] } ?? []) + (port.map { ["-p", "\($0)"] } ?? [])
        return Command("ssh", options + login + ["--", name, command])
    }

    /// The command that runs `script` on a machine outside of the estate, as `[USER@]NAME` logs in.
    package func command(login: String, script: String) -> Command {
        // Its key may be known beside the estate, or to the operator.
        let own = ["-o", "UserKnownHostsFile=\(Quote.sshOption(knownHosts)) ~/.ssh/known_hosts"]
        // Such a machine is not trusted, whatever the operator's configuration forwards to others.
        let closed = ["ForwardAgent=no", "ForwardX11=no", "ClearAllForwardings=yes"].flatMap { ["-o", $0] }
        return Command("ssh", own + closed + options(terminal: false) + ["--", login, "sh -c \(Quote.shell(script))"])
    }

    private func options(terminal: Bool) -> [String] {
        let factor = TimeoutFactor.current
        let settings = [
            "BatchMode=yes", "ConnectTimeout=\(connectTimeout * factor)", "ServerAliveInterval=5",
            "ServerAliveCountMax=\(3 * factor)",
            "StrictHostKeyChecking=yes", "UserKnownHostsFile=\(Quote.sshOption(knownHosts))",
            "GlobalKnownHostsFile=none",
            "LogLevel=ERROR", "RemoteCommand=none",
        ]
        return configurationArguments + [terminal ? "-t" : "-T"] + settings.flatMap { ["-o", $0] }
    }

    /// Runs the script at once as root, else through sudo, which must not ask.
    private static func asRoot(_ script: String) -> String {
        let inner = Quote.shell(script)
        return """
            if [ "$(id -u)" = 0 ]; then exec sh -c \(inner); fi
            sudo -n true 2>/dev/null || { echo "\(Bootstrap.noSudo) $(id -un)"; exit 77; }
            exec sudo -n sh -c \(inner)
            """
    }
}

/// The first words over a fresh connection: is our program there, and if not, here it is. It lies beside the one that the host's services
/// run until an apply puts it in that one's place, and one that does not run there is refused at once.
enum Bootstrap {
    static let have = "trivet-have"
    static let noSudo = "trivet-no-sudo"
    static let copyFailed = "trivet-copy-failed"

    static func script(digest: String) -> String {
        ShellFile(PackageResources.bootstrap_sh)
            .script("serve", values: ["DIGEST": digest, "TIMEOUT_FACTOR": "\(TimeoutFactor.current)"])
    }
}
