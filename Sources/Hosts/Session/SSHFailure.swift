import Escaping
package import Estate
package import Planning

/// Explains why an SSH connection failed. OpenSSH has one exit status for all causes, so this matches its messages,
/// which have been stable for many years.
package enum SSHFailure {
    /// One cause of an SSH failure, with the text that identifies it in OpenSSH's output.
    private struct Cause {
        var mark: String
        var what: String
        var next: String
    }

    /// Turns the output and exit status of a failed `ssh` into an error with a cause and a remedy.
    ///
    /// - Parameter words: the last lines of output from `ssh` and the server.
    package static func explain(_ words: String, status: Int32, host: Host, connector: Connector) -> Failure {
        guard host.ssh != ServerSpec.nowhere(host.name) else {
            let next = "run `trivet apply` to find or provision the server"
            return Failure(
                .unreachable,
                "the address of this host's server is not known yet",
                host: host.name,
                next: next
            )
        }
        // ssh exits with 255 on its own errors. Any other status, and its output, comes from the remote command.
        let expired = Cause(
            mark: "Password change required",
            what: "the password of \(host.ssh) has expired, which blocks logins with a key too",
            next: "log in once and set a new one: \(connector.pasteable("ssh", to: host.ssh))"
        )
        let cause = (status == 255 ? causes(host, connector) : [expired]).first { words.contains($0.mark) }
        let login = connector.pasteable("ssh", to: host.ssh)
        let next =
            status == 255
            ? "try it by hand: \(login)"
            : "if the server asks for another user, set that user in \(placeOfLogin(host)). Otherwise try it by hand: \(login)"
        return Failure(
            .unreachable,
            cause?.what ?? "the connection to \(host.ssh) ended (ssh status \(status))",
            host: host.name,
            words: Failure.tail(words, lines: 4),
            next: cause?.next ?? next
        )
    }

    /// Explains the failure of a script that ``Connector/command(for:script:terminal:)`` has run.
    package static func explain(_ result: CommandResult, host: Host, connector: Connector) -> Failure {
        let words = result.lines.last?.split(separator: " ").map(String.init) ?? []
        guard words.first != Bootstrap.noSudo else { return noSudo(words.last ?? "the user", host: host) }
        return explain(result.output + result.errors, status: result.status, host: host, connector: connector)
    }

    /// Whether the host's own SSH server, rather than a jump host, responded and refused the login.
    package static func isRefusedLogin(_ words: String) -> Bool {
        ["Permission denied (", "Too many authentication failures"].contains { words.contains($0) }
            && !words.contains(proxyEnded)
    }

    /// Returns the user that a cloud image asks for, if its root's key does nothing else.
    package static func requestedUser(in failure: Failure) -> String? {
        failure.words?.bytes(after: "Please login as the user \"")?.bytes(before: "\"")
    }

    /// Adds a jump host's own message to those of a failed login. `ssh` discards it while it opens a shared connection,
    /// so the login is repeated, unless it has taken the whole timeout.
    static func completing(_ words: String, host: Host, connector: Connector) async -> String {
        let mayBeOfJumpHost =
            words.isEmpty || [proxyEnded, "kex_exchange_identification"].contains { words.contains($0) }
        guard mayBeOfJumpHost, !words.contains("timed out") else { return words }
        guard let repeated = try? await Shell.run(connector.freshLogin(to: host)), !repeated.succeeded else {
            return words
        }
        return repeated.errors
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

    /// Advice about the firewall, as a clause that follows "check". Trivet's firewall silently drops unknown addresses,
    /// and an operator's home address can change.
    static func firewall(_ admin: [String]?) -> String {
        guard let admin else { return "that no firewall is in the way" }
        let places = admin.isEmpty ? "no external address" : "only \(admin.joined(separator: ", "))"
        return
            "that the firewall still allows your address (`network.admin` allows \(places)). If not, see \"Locked out\" in docs/troubleshooting/hosts.md"
    }

    /// The text that OpenSSH prints in place of an address when a connection through a jump host or proxy command
    /// fails.
    private static let proxyEnded = "UNKNOWN port 65535"

    /// During `trivet init`, a host's name is its SSH login, because no estate file exists yet.
    private static func placeOfLogin(_ host: Host) -> String {
        host.name == host.ssh.description && host.address.isEmpty
            ? "the login" : "hosts.\(host.name).ssh in the estate file"
    }

    private static func causes(_ host: Host, _ connector: Connector) -> [Cause] {
        let target = host.ssh
        let fix = "fix \(placeOfLogin(host))"
        let timeout = Cause(
            mark: "timed out",
            what: "\(target) does not respond",
            next: "check that the host is running, and \(firewall(connector.admin))"
        )
        let proxy = Cause(
            mark: proxyEnded,
            what: "the jump host or proxy command on the way to \(target) failed",
            next: "make sure that this command connects without a prompt: \(connector.pasteable("ssh", to: target))"
        )
        // Match proxy errors before key errors, so that a jump host's key problem is not blamed on this host.
        return [timeout, proxy] + keyCauses(host, connector) + [
            Cause(
                mark: "Connection refused",
                what: "\(target) refused the SSH connection",
                next: "start sshd there, or \(fix)"
            ),
            Cause(mark: "Could not resolve hostname", what: "cannot resolve the host name of \(target)", next: fix),
            Cause(
                mark: "No route to host",
                what: "there is no route to \(target)",
                next: "check that the host is running and connected to the network"
            ),
            Cause(
                mark: "Network is unreachable",
                what: "there is no route to \(target)",
                next: "check that this machine is connected to the network"
            ),
            Cause(
                mark: "not responding",
                what: "the host stopped responding",
                next: "check that the host is running, then run the same command again"
            ),
        ]
    }

    private static func keyCauses(_ host: Host, _ connector: Connector) -> [Cause] {
        [
            Cause(
                mark: "REMOTE HOST IDENTIFICATION HAS CHANGED",
                what: "its SSH host key is not the one that is pinned: this may be another machine",
                next:
                    "if you replaced the machine, run `trivet host replace \(host.name)`. If you reinstalled it, run `trivet trust \(host.name) --replace`. Otherwise, find out which machine responds at this address"
            ),
            Cause(
                mark: "Host key verification failed",
                what: "its SSH host key is not known yet",
                next: "run `trivet trust \(host.name)`, and compare the fingerprint it shows with the machine's own"
            ),
            Cause(
                mark: "Permission denied",
                what: "the SSH server refuses the key for \(host.ssh)",
                next: "load the key with ssh-add, or install it: \(connector.pasteable("ssh-copy-id", to: host.ssh))"
            ),
        ]
    }
}
