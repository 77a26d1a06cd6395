package import Estate
import FoundationEssentials
package import Planning
import RouterProtocol

/// Installs the router for PostgreSQL on every host. It runs unprivileged, behind a socket that stays open while it
/// restarts.
package enum PostgresRouterSystem: System {
    package static let name = SystemName("postgres-router")
    package static let socketUnit = "trivet-postgres-router.socket"

    private static let user = "trivet-postgres"
    private static let directory = "/etc/trivet/postgres-router"
    package static let path = "\(directory)/settings.json"
    private static let authority = "\(directory)/ca.pem"
    private static let certificate = "\(directory)/cert.pem"
    private static let key = "\(directory)/key.pem"
    /// The certificate that applications see, and its key.
    package static let identity = [certificate, key]
    private static let socketPath = "/etc/systemd/system/\(socketUnit)"
    private static let servicePath = "/etc/systemd/system/trivet-postgres-router.service"

    static let unit = Unit(
        "trivet-postgres-router.service",
        watches: [servicePath, HostPaths.binary],
        reloads: [path, authority, certificate],
        caution: "applications must connect to PostgreSQL again"
    )

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.postgres else { return [] }
        let own: [Resource] = [
            .user(User(user)),
            .directory(Directory(directory)),
            .file(File(authority, SealedText(design.certificates.authority))),
        ]
        return own + certificate(on: host, in: design) + [
            .file(settingsFile(in: design, spec)),
            .file(File(socketPath, SealedText(socket(at: design.estate.network.service)))),
            .file(File(servicePath, SealedText(service))),
            .unit(Unit(socketUnit, watches: [socketPath])),
            .unit(unit),
        ]
    }

    /// Requests the certificate with which the router logs in to the members, and offers TLS to applications.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard estate.postgres != nil else { return nil }
        return CertificateRequest(
            names: ["\(name).\(host.name)", DatabaseHost.name],
            addresses: [estate.network.service],
            path: certificate,
            keyPath: key,
            group: user
        )
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        PasswordRetirement(PostgresPasswords(design), in: design)
    }

    static func settingsFile(in design: Design, _ spec: PostgresSpec) -> File {
        let passwords = PostgresPasswords(design)
        var settings = PostgresRouterSettings(
            members: design.estate.postgresMembers.reduce(into: [:]) { $0[$1.name] = $1.address },
            memberPort: PostgresSpec.serverPort,
            passwords: spec.allUsers.reduce(into: [:]) { $0[$1.name] = passwords.accepted(of: $1).map { $0.reveal() } },
            authority: authority,
            certificate: certificate,
            key: key
        )
        settings.timeoutFactor = design.estate.timeoutFactor
        settings.shares = PostgresShares(total: spec.connections, users: spec.sharingUsers)
        let text = SealedText(secret: "the passwords for PostgreSQL", Secret(JSONEncoder.fileText(settings)))
        return File(path, text, mode: "0640", group: user)
    }

    /// Returns each user's current password. Only the routers know them.
    package static func passwords(inSettings text: String) throws -> [String: String] {
        try JSONDecoder().decode(PostgresRouterSettings.self, from: Data(text.utf8)).passwords.compactMapValues(\.first)
    }

    private static func socket(at address: String) -> String {
        """
        [Unit]
        Description=Trivet's way to PostgreSQL

        [Socket]
        ListenStream=\(address):\(PostgresSpec.port)
        ListenStream=127.0.0.1:\(PostgresSpec.port)
        FreeBind=yes
        Backlog=4096

        [Install]
        WantedBy=sockets.target

        """
    }

    private static let service = """
        [Unit]
        Description=Trivet router for PostgreSQL
        Requires=\(socketUnit)
        After=network-online.target \(socketUnit)
        Wants=network-online.target
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStart=\(HostPaths.binary) \(name)
        ExecReload=/bin/kill -HUP $MAINPID
        User=\(user)
        Restart=always
        RestartSec=1
        TimeoutStopSec=10
        LimitNOFILE=65536
        Environment=MALLOC_ARENA_MAX=2
        \(Sandbox.unprivileged)

        [Install]
        WantedBy=multi-user.target

        """
}
