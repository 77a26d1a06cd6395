package import Estate
package import Planning

/// Installs PostgreSQL and Patroni, which alone starts it. ``PostgresStep`` forms the cluster.
package enum PostgresSystem: System {
    package static let name = SystemName("postgres")
    package static let held = ["patroni"] + [15, 17].flatMap(serverPackages)
    /// The packages whose upgrade restarts a member.
    package static let servers = held.filter { !$0.hasPrefix("postgresql-client-") } + EtcdSystem.held

    private static let units = "/etc/systemd/system"
    private static let reloadUnit = "trivet-postgres-reload.service"

    private static func serverPackages(of version: Int) -> [String] {
        ["postgresql-\(version)", "postgresql-client-\(version)"]
    }

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.postgres else { return [] }
        let common: [Resource] = [
            .directory(Directory(PostgresNames.directory)),
            .file(File(PostgresNames.config, SealedText(PostgresCluster(spec, in: design.estate).text))),
        ]
        let facts = design.facts[host.name]
        let version = PostgresNames.version(of: facts?.release ?? "")
        guard design.estate.postgresMembers.contains(host) else {
            return common + [.packages(Packages("postgres", ["postgresql-client-\(version)"]))]
        }
        let settings = PatroniSettings(estate: design.estate, spec: spec).file(
            for: host,
            memory: facts?.memoryBytes ?? 0
        )
        let owner = PostgresNames.superuser
        // These two files come first, so that the packages start no server of their own.
        let engine: [Resource] = [
            .file(File("/etc/postgresql-common/createcluster.d/trivet.conf", "create_main_cluster = false\n")),
            .file(File("\(units)/\(PostgresNames.patroniUnit).d/trivet.conf", SealedText(dropIn))),
            .packages(packages(spec, version: version)),
            .directory(Directory(PostgresNames.home, mode: "0700", owner: owner, group: owner)),
            .file(File(PostgresNames.archiver, SealedText(PostgresCommands.archiver), mode: "0755")),
            .file(File(PostgresNames.authority, SealedText(design.certificates.authority))),
            .file(File(PostgresNames.patroniSettings, SealedText(settings))),
        ]
        return common + engine + certificate(on: host, in: design) + services
    }

    private static func packages(_ spec: PostgresSpec, version: Int) -> Packages {
        let engines = ["patroni"] + serverPackages(of: version)
        let extensions = spec.databases.flatMap(\.extensions).flatMap {
            PostgresExtension.packages(for: $0, version: version)
        }
        return Packages("postgres", engines + ["python3-etcd"] + Set(extensions).sorted(), held: engines)
    }

    private static var services: [Resource] {
        let reloaded = [
            PostgresNames.patroniSettings, PostgresNames.authority, PostgresNames.certificate, EtcdSystem.authority,
            EtcdSystem.certificate,
        ]
        return [
            .file(File("\(units)/\(PostgresNames.target)", SealedText(target))),
            .unit(Unit(PostgresNames.target)),
            .file(File("\(units)/\(reloadUnit)", SealedText(reload))),
            .unit(Unit(reloadUnit, watches: reloaded)),
        ]
    }

    /// Requests the certificate of the server, which is also the superuser's login on the other members.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard estate.postgresMembers.contains(host) else { return nil }
        return CertificateRequest(
            names: ["\(name).\(host.name)"],
            addresses: [host.address],
            path: PostgresNames.certificate,
            keyPath: PostgresNames.key,
            group: PostgresNames.superuser
        )
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        design.estate.postgres.map { PostgresStep(goal: PostgresGoal(design.estate, $0, facts: design.facts)) }
    }

    /// Patroni exits if etcd has never had a quorum, so it is restarted without a limit.
    private static let dropIn = """
        [Unit]
        ConditionPathExists=\(PostgresNames.membership)
        PartOf=\(PostgresNames.target)
        After=\(PostgresNames.etcdUnit) network-online.target trivet-mesh.service
        StartLimitIntervalSec=0

        [Service]
        SupplementaryGroups=\(EtcdSystem.group)
        Environment=MALLOC_ARENA_MAX=1
        Restart=always
        RestartSec=2
        TimeoutStopSec=900
        LimitNOFILE=65536
        OOMScoreAdjust=-500
        OOMPolicy=continue

        """

    private static let target = """
        [Unit]
        Description=Trivet's member of PostgreSQL
        Wants=\(PostgresNames.etcdUnit) \(PostgresNames.patroniUnit)

        [Install]
        WantedBy=multi-user.target

        """

    /// A unit that an apply restarts to make Patroni read its files. At boot it does nothing, because a Patroni that is
    /// still starting would die of the signal.
    private static let reload = """
        [Unit]
        Description=Patroni reads its settings again
        Before=\(PostgresNames.etcdUnit) \(PostgresNames.patroniUnit)

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=-/usr/bin/systemctl kill --kill-whom=main --signal=HUP \(PostgresNames.patroniUnit)

        [Install]
        WantedBy=multi-user.target

        """
}
