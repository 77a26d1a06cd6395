import Escaping
package import Estate
import FoundationEssentials
package import Planning
import RouterProtocol

/// Installs the database router on every host. It runs unprivileged, behind systemd sockets that stay open while it
/// restarts. It is a separate system, so that a router that fails to start does not block the setup of Docker or
/// MariaDB.
package enum RouterSystem: System {
    package static let name = SystemName("router")
    private static let user = "trivet-router"
    private static let directory = "/etc/trivet/router"
    static let path = "/etc/trivet/router.json"
    private static let authority = "\(directory)/ca.pem"
    private static let certificate = "\(directory)/router.pem"
    private static let key = "\(directory)/router.key"
    /// The client options with which root logs in to the local member using the router's certificate. The server's
    /// certificate is not verified, because a Unix socket has no host name.
    package static let certificateOptions = [
        "--ssl-cert=\(certificate)", "--ssl-key=\(key)", "--disable-ssl-verify-server-cert",
    ]
    static let socket = "/run/trivet-router/router.sock"
    /// The router's control socket, which only root and the router's group can use.
    package static let control = "/run/trivet-router/control.sock"
    package static let port = 3306
    /// The certificate that applications see, and its key.
    package static let identity = [certificate, key]
    private static let units = "/etc/systemd/system"
    private static let service = "\(units)/trivet-router.service"
    static let unit = Unit(
        "trivet-router.service",
        watches: [service, HostPaths.binary],
        reloads: [path, authority, certificate]
    )

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.database else { return [] }
        let sockets = "\(units)/trivet-router.socket"
        let own: [Resource] = [
            .user(User(user)),
            .directory(Directory(directory)),
            .file(File(authority, SealedText(design.certificates.authority))),
        ]
        return own + self.certificate(on: host, in: design) + clients(design, spec) + [
            .file(settingsFile(for: host, in: design, spec)),
            .file(File(sockets, SealedText(socketUnit(design.estate)))),
            .file(File(service, SealedText(serviceUnit))),
            .unit(Unit("trivet-router.socket", watches: [sockets])),
            .unit(unit),
        ]
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        PasswordRetirement(PasswordChange(design), in: design)
    }

    static func settingsFile(for host: Host, in design: Design, _ spec: DatabaseSpec) -> File {
        File(path, settings(for: host, in: design, spec), mode: "0640", group: user)
    }

    /// Requests the certificate that a router uses to log in to members and to serve TLS to clients.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard estate.database != nil else { return nil }
        return CertificateRequest(
            names: [host.name, "\(host.name).\(estate.name).internal", DatabaseHost.name],
            addresses: [estate.network.service],
            path: certificate,
            keyPath: key,
            group: user
        )
    }

    /// Returns the option files with which `trivet db shell` logs in. Only root can read them.
    private static func clients(_ design: Design, _ spec: DatabaseSpec) -> [Resource] {
        [.directory(Directory(DatabaseNames.clients, mode: "0700"))]
            + spec.allUsers.map { user in
                let password = Quote.mariaDBOption(design.password(of: user).reveal())
                let text = SealedText(parts: [
                    .text("[client]\nuser = \(user.name)\nsocket = \(socket)\npassword = "),
                    .secret(name: user.password.name, Secret(password)), .text("\n"),
                ])
                return .file(File(DatabaseNames.client(user.name), text, mode: "0600"))
            }
    }
}

extension RouterSystem {
    /// Returns the router's settings as JSON, with only the passwords marked as secret.
    static func settings(for host: Host, in design: Design, _ spec: DatabaseSpec) -> SealedText {
        let members = DatabaseSystem.members(of: design.estate, spec)
        let memory = members.compactMap { design.facts[$0.name]?.memoryBytes }.min() ?? 0
        // Reserve connections for the agent, backups and repairs, and for each router's health checks and probes.
        let share = (DatabaseSettings.connections(memory) - 15) / design.estate.hosts.count - 7
        var passwords =
            [NamedPassword(name: "of the watch", value: design.certificates.watch)]
            + spec.allUsers.map { NamedPassword(name: $0.password.name, value: design.password(of: $0)) }
        var settings = RouterSettings(
            host: host.name,
            listen: [design.estate.network.service, "127.0.0.1"].map { .network(address: $0, port: port) } + [
                .socket(path: socket)
            ],
            members: members.map { .init(name: $0.name, address: $0.address, port: DatabaseNames.port) },
            watch: .init(user: DatabaseNames.watchUser, password: "?0?"),
            users: spec.allUsers.enumerated().map { user($1, password: "?\($0 + 1)?", spec) }
        )
        for (index, user) in spec.allUsers.enumerated() {
            let previous = PasswordChange(design).previousPasswords(of: user, on: host.name)
            guard !previous.isEmpty else { continue }
            settings.users[index].previousPasswords = previous.indices.map { "?\(passwords.count + $0)?" }
            passwords += previous.map { NamedPassword(name: "previous \(user.password.name)", value: $0) }
        }
        settings.control = control
        settings.tls = .init(authority: authority, certificate: certificate, key: key)
        settings.limits.backends = max(10, min(300, share))
        settings.slow = spec.slowLog.map { .init(after: $0) }
        let factor = Double(design.estate.timeoutFactor)
        settings.watch.deadline *= factor
        settings.deadlines.connect *= factor
        settings.deadlines.hung *= factor
        return sealed(settings, passwords)
    }

    private static func user(_ user: DatabaseUser, password: String, _ spec: DatabaseSpec) -> RouterSettings.User {
        var own = RouterSettings.User(name: user.name, password: password)
        own.policy = .init(rawValue: user.routing.rawValue) ?? .writer
        own.causal = .init(rawValue: (user.causality ?? spec.causality).rawValue) ?? .estate
        own.connections = user.connections ?? 0
        // For exactly-once commits, the router records each commit in a database. Choose one that the user may write
        // to.
        own.exactlyOnce = user.isExactlyOnce ? user.writes.first : nil
        own.collation = user.characterSet?.collationID
        own.timezone = user.timezone
        own.sqlMode = user.sqlMode?.text
        return own
    }

    private struct NamedPassword {
        var name: String
        var value: Secret
    }

    /// Encodes the settings and replaces placeholders such as `?1?` with the passwords. No name contains a question
    /// mark.
    private static func sealed(_ settings: RouterSettings, _ passwords: [NamedPassword]) -> SealedText {
        let text = JSONEncoder.fileText(settings)
        return SealedText(
            parts: text.split(separator: "?").map { part in
                guard let password = Int(part).map({ passwords[$0] }) else { return .text(String(part)) }
                return .secret(
                    name: password.name,
                    Secret(String(JSONEncoder().text(password.value.reveal()).unicodeScalars.dropFirst().dropLast()))
                )
            }
        )
    }

    /// Returns the router's socket unit. It is not ordered after the unit that creates the service address, because
    /// that unit starts after all sockets and systemd would skip this one at boot. `FreeBind` lets it bind the address
    /// early.
    private static func socketUnit(_ estate: Estate) -> String {
        """
        [Unit]
        Description=Trivet's way to the database

        [Socket]
        ListenStream=\(estate.network.service):\(port)
        ListenStream=127.0.0.1:\(port)
        ListenStream=\(socket)
        FreeBind=yes
        Backlog=4096
        SocketMode=0666
        DirectoryMode=0755

        [Install]
        WantedBy=sockets.target

        """
    }

    /// The router's service unit. The runtime directory is preserved, because it contains the socket unit's socket.
    ///
    /// The stop timeout is short, because logins wait while the router stops. A router requests more time if its
    /// sessions need it.
    private static let serviceUnit = """
        [Unit]
        Description=Trivet router, the way to the database
        Requires=trivet-router.socket
        After=network-online.target trivet-router.socket
        Wants=network-online.target
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStart=\(HostPaths.binary) router --config \(path)
        ExecReload=/bin/kill -HUP $MAINPID
        User=\(user)
        Restart=always
        RestartSec=1
        TimeoutStopSec=5
        LimitNOFILE=65536
        Environment=MALLOC_ARENA_MAX=2
        RuntimeDirectory=trivet-router
        RuntimeDirectoryPreserve=yes
        \(Sandbox.unprivileged)
        UMask=0077

        [Install]
        WantedBy=multi-user.target

        """
}
