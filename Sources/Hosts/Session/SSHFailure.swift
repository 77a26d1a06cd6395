package import Estate
package import Planning

/// Explains why an SSH connection could not be made. OpenSSH has one exit status for all causes, so its messages must be read. They
/// have not changed for many years.
package enum SSHFailure {
    /// One cause, and the part of OpenSSH's message that shows it.
    private struct Cause {
        var mark: String
        var what: String
        var next: String
    }

    /// - Parameter words: the last lines of `ssh` and of the server.
    package static func explain(_ words: String, status: Int32, host: Host, connector: Connector) -> Failure {
        guard host.ssh != ServerSpec.nowhere(host.name) else {
            let next = "`trivet apply` finds or orders it"
            return Failure(.unreachable, "its server is not known here yet", host: host.name, next: next)
        }
        // Any other status is that of the server's command, and then the words are the server's too.
        let cause = status == 255 ? causes(host, connector).first { words.contains($0.mark) } : nil
        let login = connector.pasteable("ssh", to: host.ssh)
        let next =
            status == 255
            ? "try it by hand: \(login)"
            : "if the server names another user, write that one into hosts.\(host.name).ssh. Otherwise try it by hand: \(login)"
        return Failure(
            .unreachable,
            cause?.what ?? "the connection to \(host.ssh) ended (ssh status \(status))",
            host: host.name,
            words: Failure.tail(words, lines: 4),
            next: cause?.next ?? next
        )
    }

    /// Whether the host's own SSH server answered and refused the login.
    static func isRefusedLogin(_ words: String) -> Bool {
        ["Permission denied (", "Too many authentication failures"].contains { words.contains($0) }
            && !words.contains(proxyEnded)
    }

    static func noSudo(_ user: String, host: Host) -> Failure {
        Failure(
            .unreachable,
            "\(user) may not use sudo without a password",
            host: host.name,
            next:
                "on the host, as root: echo '\(user) ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/trivet, or set `ssh: root@…`"
        )
    }

    /// Trivet's own firewall does not answer a stranger, and at home one's address changes.
    static func firewall(_ admin: [String]?) -> String {
        guard let admin else { return "that no firewall is in the way" }
        let places = admin.isEmpty ? "no outside address" : "\(admin.joined(separator: ", ")) alone"
        return
            "that your address is still one that the firewall lets in: \(places), by `network.admin`. If not, see \"Locked out\" in docs/troubleshooting/index.md"
    }

    /// OpenSSH's name for the peer of a jump host or a proxy command.
    private static let proxyEnded = "UNKNOWN port 65535"

    private static func causes(_ host: Host, _ connector: Connector) -> [Cause] {
        let target = host.ssh
        let fix = "fix hosts.\(host.name).ssh in the estate file"
        let timeout = Cause(
            mark: "timed out",
            what: "\(target) does not answer",
            next: "see that the host is on, and \(firewall(connector.admin))"
        )
        let proxy = Cause(
            mark: proxyEnded,
            what: "the jump host or proxy command on the way to \(target) failed",
            next: "make this work without a question: \(connector.pasteable("ssh", to: target))"
        )
        // A jump host's own complaints about keys are not about this host.
        return [timeout, proxy] + keyCauses(host, connector) + [
            Cause(
                mark: "Connection refused",
                what: "nothing answers SSH at \(target)",
                next: "start sshd there, or \(fix)"
            ),
            Cause(mark: "Could not resolve hostname", what: "\(target) is not a name that resolves", next: fix),
            Cause(
                mark: "No route to host",
                what: "there is no route to \(target)",
                next: "see that the host is on and that its network cable is in"
            ),
            Cause(
                mark: "Network is unreachable",
                what: "there is no route to \(target)",
                next: "see that this machine is on the network"
            ),
            Cause(
                mark: "not responding",
                what: "the host stopped answering",
                next: "see that the host is on, then run the same command again"
            ),
        ]
    }

    private static func keyCauses(_ host: Host, _ connector: Connector) -> [Cause] {
        [
            Cause(
                mark: "REMOTE HOST IDENTIFICATION HAS CHANGED",
                what: "its SSH host key is not the one that is pinned: this may be another machine",
                next:
                    "if a new machine is in its place: trivet host replace \(host.name); if it was reinstalled: trivet trust \(host.name) --replace; if neither, find out who answers there"
            ),
            Cause(
                mark: "Host key verification failed",
                what: "its SSH host key is not known yet",
                next: "trivet trust \(host.name), and compare the fingerprint it shows with the machine's own"
            ),
            Cause(
                mark: "Permission denied",
                what: "it refuses the key for \(host.ssh)",
                next: "load the key with ssh-add, or install it: \(connector.pasteable("ssh-copy-id", to: host.ssh))"
            ),
        ]
    }
}
