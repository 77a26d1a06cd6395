package import Estate
package import Planning

/// Installs etcd, in which Patroni elects PostgreSQL's primary. ``PostgresStep`` forms its cluster.
package enum EtcdSystem: System {
    package static let name = SystemName("etcd")
    package static let held = ["etcd-server"]

    private static let directory = "/etc/trivet/etcd"
    static let authority = "\(directory)/ca.pem"
    static let certificate = "\(directory)/cert.pem"
    static let key = "\(directory)/key.pem"
    static let group = "etcd"
    static let data = "/var/lib/etcd/trivet"
    private static let dropIn = "/etc/systemd/system/\(PostgresNames.etcdUnit).d/trivet.conf"
    /// The files that etcd reads only when it starts.
    static let startFiles = [dropIn, authority]
    /// A file whose time is that of etcd's last start.
    static let startMark = "/run/trivet-etcd.started"

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard design.estate.postgresMembers.contains(host) else { return [] }
        // The drop-in comes first, so that the package cannot start an etcd with Debian's settings.
        return [
            .file(File(dropIn, SealedText(settings(for: host, factor: design.estate.timeoutFactor)))),
            .packages(Packages("etcd", ["curl", "etcd-server"], held: held)),
            .directory(Directory(directory)),
            .file(File(authority, SealedText(design.certificates.ownAuthorities[name] ?? ""))),
        ] + certificate(on: host, in: design)
    }

    /// Requests the certificate for etcd's two ports and Patroni's API, and for their clients.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard estate.postgresMembers.contains(host) else { return nil }
        var request = CertificateRequest(
            names: ["\(name).\(host.name)"],
            addresses: Set([host.address, "127.0.0.1"]).sorted(),
            path: certificate,
            keyPath: key,
            group: group
        )
        request.hasOwnAuthority = true
        return request
    }

    static func peerURL(of address: String) -> String { "https://\(address):\(PostgresSpec.etcdPeerPort)" }

    /// Renders the drop-in. Debian's unit would hold up the boot until etcd has a quorum. etcd listens on all
    /// addresses, so that it can start before the private network is up.
    private static func settings(for host: Host, factor: Int) -> String {
        let variables: KeyValuePairs = [
            "NAME": host.name, "DATA_DIR": data,
            "LISTEN_CLIENT_URLS": "https://0.0.0.0:\(PostgresSpec.etcdPort)",
            "ADVERTISE_CLIENT_URLS": "https://\(host.address):\(PostgresSpec.etcdPort)",
            "LISTEN_PEER_URLS": peerURL(of: "0.0.0.0"), "INITIAL_ADVERTISE_PEER_URLS": peerURL(of: host.address),
            "CERT_FILE": certificate, "KEY_FILE": key, "TRUSTED_CA_FILE": authority, "CLIENT_CERT_AUTH": "true",
            "PEER_CERT_FILE": certificate, "PEER_KEY_FILE": key, "PEER_TRUSTED_CA_FILE": authority,
            "PEER_CLIENT_CERT_AUTH": "true",
            "HEARTBEAT_INTERVAL": "\(100 * factor)", "ELECTION_TIMEOUT": "\(1000 * factor)", "PRE_VOTE": "true",
            "AUTO_COMPACTION_RETENTION": "1h", "SNAPSHOT_COUNT": "5000", "LOGGER": "zap", "LOG_LEVEL": "error",
        ]
        return """
            [Unit]
            ConditionPathExists=\(PostgresNames.membership)
            PartOf=\(PostgresNames.target)
            StartLimitIntervalSec=0

            [Service]
            Type=exec
            \(variables.map { "Environment=ETCD_\($0.key)=\($0.value)" }.joined(separator: "\n"))
            EnvironmentFile=\(PostgresNames.membership)
            ExecStartPre=+/usr/bin/touch \(startMark)
            Restart=always
            RestartSec=2
            OOMScoreAdjust=-500

            """
    }
}
