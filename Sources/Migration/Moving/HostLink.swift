import Escaping
import Hosts
import Planning
import Systems

/// The first host's SSH access to an old server, and the tunnel through which that server forwards its visitors.
struct HostLink: Sendable {
    let context: MoveContext

    /// The old server's end of the tunnel. `old-web.sh` forwards requests to it.
    private static let port = 9780

    private var server: String { context.request.server }
    private var unit: String { "trivet-moving-\(server)" }
    /// The file that tells the agent to accept the application's names from the old server.
    private var marker: String { "\(context.home)/stacks/\(context.request.app)" }

    /// Creates the SSH key unless it exists, and returns the public key.
    func createKey() async throws -> String {
        let key = "\(context.home)/key"
        let what = "creating the SSH key for \(server) failed"
        try await context.check(Command("install", ["-d", "-m", "700", context.home]), what)
        if !HostFile.exists(key) {
            let arguments = ["-q", "-t", "ed25519", "-N", "", "-C", "trivet-moving", "-f", key]
            try await context.check(Command("ssh-keygen", arguments), what)
        }
        guard let text = HostFile.text("\(key).pub") else {
            throw Failure(.failed, what, next: "remove \(key), then \(MoveContext.again)")
        }
        return text.bytes(before: "\n")
    }

    func open(_ login: MoveRequest.SSHLogin) async throws {
        let settings: [String] = [
            "User \(login.user)", "HostName \(login.host)", "Port \(login.port)", "IdentityFile \(context.home)/key",
            "UserKnownHostsFile \(context.home)/known_hosts", "HostKeyAlias old", "StrictHostKeyChecking yes",
            "BatchMode yes", "ConnectTimeout 8", "ServerAliveInterval 3", "ServerAliveCountMax 4", "LogLevel ERROR",
            "ControlMaster auto", "ControlPersist 60", "ControlPath /run/trivet/moving-%C", "",
        ]
        try write(login.hostKeys, to: "\(context.home)/known_hosts")
        try write(settings.joined(separator: "\n"), to: context.sshConfiguration)
        try await context.check(
            Command("true"),
            on: .oldServer,
            "this host cannot log in at \(login.host)",
            next: "allow this host to reach port \(login.port) on the old server"
        )
        try await context.openTunnel(unit, forwarding: "-R 127.0.0.1:\(Self.port):\(OldServerLinks.listener)")
    }

    func setForwarded(_ isForwarded: Bool) throws {
        if isForwarded { try write("", to: marker) } else { try HostFile.remove(marker) }
    }

    /// Waits until the edge accepts the application's names from the old server, and that server reaches the edge.
    func admitVisitors() async throws {
        guard !context.request.names.isEmpty else { return }
        try setForwarded(true)
        for name in context.request.names {
            guard try await context.eventually({ try await isAdmitted(name) }) else {
                throw Failure(
                    .timeout,
                    "the edge does not accept forwarded requests for \(name)",
                    next: "run `trivet apply`, then \(MoveContext.again)"
                )
            }
        }
        let script = #"exec 3<> /dev/tcp/127.0.0.1/$0 && printf 'GET / HTTP/1.0\r\n\r\n' >&3 && read -t 2 <&3"#
        let probe = Command("bash", ["-c", script, "\(Self.port)"])
        guard try await context.eventually({ try await context.run(probe, on: .oldServer).succeeded }) else {
            throw Failure(
                .timeout,
                "\(server) cannot reach the estate through SSH",
                next: "allow TCP forwarding in its sshd, and see `journalctl -u \(unit)` on this host"
            )
        }
    }

    /// Removes the link, and returns the changes that remain on the old server. That server may be gone or
    /// compromised, so none of its failures keeps the link open.
    func remove() async throws -> [String] {
        let databases = DatabaseMove(context: context)
        try await databases.refuseWhileReplicating()
        try await context.removeUnits(["\(unit).service"], on: .estate)
        let installer = Command("sh", ["-c", MovePlan.oldScriptInstaller(of: context.request.app)])
        let script = MovePlan().oldScript(of: context.request.app, names: [])
        _ = try? await context.run(ssh(["old", context.sudo + installer.description], input: script))
        try await databases.closeRelays()
        let result = try? await context.run(context.oldFunction(["finish"], timeout: 300))
        _ = try? await context.run(ssh(["-O", "exit", "old"]))
        try await context.check(Command("rm", ["-rf", context.home]), "removing \(context.home) failed")
        let leftovers = Array((result?.lines ?? []).prefix(500))
        guard result?.succeeded != true else { return leftovers }
        let reason = result.map { Failure.tail($0.errors, lines: 3) } ?? "it does not respond"
        return leftovers + [
            "Trivet could not clean up \(server): \(reason)",
            "Remove the key trivet-moving from .ssh/authorized_keys there. "
                + "To find the other changes, run: grep -rl trivet /etc; find /etc -name '*trivet*'",
        ]
    }

    private func ssh(_ arguments: [String], input: String? = nil) -> Command {
        Command("ssh", ["-F", context.sshConfiguration] + arguments, input: input)
    }

    private func isAdmitted(_ name: String) async throws -> Bool {
        let options = ["-s", "--noproxy", "*", "-m", "20", "-o", "/dev/null", "-w", "%{http_code}"]
        let request = Command("curl", options + ["-H", "Host: \(name)", "http://\(OldServerLinks.listener)/"])
        let status = try await context.run(request).output
        return status != "000" && status != "421"
    }

    private func write(_ text: String, to path: String) throws {
        try HostFile.write(path, Array(text.utf8), owner: nil, group: nil)
    }
}
