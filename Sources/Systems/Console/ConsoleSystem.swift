package import Estate
package import Planning

/// Installs the unprivileged process behind Caddy that handles HTTP requests from users and jobs to Trivet itself. It
/// forwards the valid ones to the agent.
package enum ConsoleSystem: System {
    package static let name = SystemName("console")
    package static let user = "trivet-console"
    /// The Unix socket on which the console process receives requests from Caddy.
    package static let socket = "/run/trivet-console/edge.sock"
    /// The agent's Unix socket that is reserved for the console process.
    package static let agentSocket = "/run/trivet/console.sock"
    /// The path of the shared key with which hosts verify each other's console sessions.
    package static let key = "/etc/trivet/console.key"
    private static let path = "/etc/systemd/system/trivet-console.service"

    /// The address at which containers on any host reach the console process through Caddy, or nil if no feature needs
    /// it.
    package static func address(in estate: Estate) -> String? {
        let isAsked = estate.monitoring.map { $0.hasHeartbeats || $0.grafana != nil } ?? false
        return isAsked || estate.hasUpdates || estate.consoleName != nil ? estate.network.service : nil
    }

    /// Whether the hosts have the key. Every public estate needs it, because any deployment may add an unpublished stack.
    package static func signsLogins(in estate: Estate) -> Bool { estate.consoleName != nil || estate.isPublic }

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard address(in: design.estate) != nil || signsLogins(in: design.estate) else { return [] }
        let name = design.estate.consoleName
        let secret = signingKey(from: design.certificates.logins ?? design.certificates.console)
        let key = File(key, SealedText(secret: "key of the console's sessions", secret), mode: "0600")
        return (signsLogins(in: design.estate) ? [.file(key)] : []) + [
            .user(User(user)), .file(File(path, SealedText(unit(name)))),
            .unit(Unit("trivet-console.service", watches: [path, HostPaths.binary])),
        ]
    }

    /// Derives the content of the key file from a secret of the estate.
    package static func signingKey(from secret: Secret) -> Secret {
        Secret(Digest.sha256("\(secret.reveal())/sessions"))
    }

    private static func unit(_ name: String?) -> String {
        """
        [Unit]
        Description=Trivet's console behind the edge
        StartLimitIntervalSec=0

        [Service]
        ExecStart=\(HostPaths.binary) console --socket \(socket)\(name.map { " --name \($0)" } ?? "")
        User=\(user)
        Restart=always
        RestartSec=1
        TimeoutStopSec=10
        LimitNOFILE=65536
        Environment=MALLOC_ARENA_MAX=2
        RuntimeDirectory=trivet-console
        \(Sandbox.withoutNetwork)

        [Install]
        WantedBy=multi-user.target

        """
    }
}
