package import Estate
import FoundationEssentials
package import Planning

/// Installs MariaDB, as a Galera cluster on three or more hosts and otherwise as one server on the first host.
/// ``GaleraFormation`` forms the cluster.
package enum DatabaseSystem: System {
    package static let name = SystemName("database")

    private static let packages = ["galera-4", "mariadb-backup", "mariadb-client", "mariadb-server", "socat"]
    package static let held = ["galera-4", "mariadb-backup", "mariadb-client", "mariadb-server"]

    package static func resources(for host: Host, in design: Design) -> [Resource] {
        guard let spec = design.estate.database else { return [] }
        guard members(of: design.estate, spec).contains(where: { $0.name == host.name }) else {
            return [.packages(Packages("database", ["mariadb-client"])), config(of: design.estate, spec)]
        }
        return engine(on: host, in: design, spec)
    }

    /// Returns the hosts that run MariaDB. Galera uses three, or five if there are at least seven hosts. They are the
    /// first hosts in the estate file, so that the choice is stable.
    package static func members(of estate: Estate, _ spec: DatabaseSpec) -> [Host] {
        switch spec.engine {
        case .mariadb: Array(estate.hosts.prefix(1))
        case .galera: Array(estate.hosts.prefix(estate.hosts.count < 7 ? 3 : 5))
        }
    }

    private static func engine(on host: Host, in design: Design, _ spec: DatabaseSpec) -> [Resource] {
        let settings = DatabaseSettings.file(
            for: host,
            of: design.estate,
            spec: spec,
            memory: design.facts[host.name]?.memoryBytes ?? 0
        )
        // Install the packages first, because they create the data directory and the group that may read the TLS key.
        var resources: [Resource] = [
            .packages(Packages("database", packages, held: held)),
            .directory(Directory(DatabaseNames.directory)),
            .file(File(DatabaseNames.authority, SealedText(design.certificates.authority))),
        ]
        resources += certificate(on: host, in: design)
        resources += [
            .file(File(DatabaseNames.settings, SealedText(settings), check: DatabaseSettings.check(of: spec))),
            .file(File(DatabaseNames.dropIn, SealedText(spec.engine == .galera ? memberDropIn : standaloneDropIn))),
            config(of: design.estate, spec),
            .file(File(renewalPath, SealedText(renewal(factor: design.estate.timeoutFactor)))),
            .unit(
                Unit(
                    "trivet-database-tls.service",
                    watches: [renewalPath, DatabaseNames.authority, DatabaseNames.certificate]
                )
            ),
        ]
        resources.append(spec.engine == .galera ? stopTimeout : .unit(single))
        return resources + DatabaseTimeZones.resources(for: spec, timeoutFactor: design.estate.timeoutFactor)
    }

    /// Disables Debian's stop timeout of 15 minutes, after which systemd would report a member as stopped while it is
    /// still writing. `member.sh` kills a server that hangs. The file is not among ``DatabaseNames/startFiles``,
    /// because it needs no restart.
    private static let stopTimeout = Resource.file(
        File(
            "/etc/systemd/system/mariadb.service.d/trivet-stop.conf",
            SealedText("[Service]\nTimeoutStopSec=infinity\n")
        )
    )

    package static func scrapeTargets(in estate: Estate) -> [ScrapeTarget] {
        guard let spec = estate.database else { return [] }
        let kept =
            "mysql_(up|galera_.*|global_status_(wsrep_.*|threads_(connected|running)|questions|slow_queries|aborted_connects|innodb_buffer_pool_(reads|read_requests)|uptime)|global_variables_(max_connections|wsrep_desync|innodb_buffer_pool_size))"
        return [ScrapeTarget(name: name.rawValue, port: 9104, hosts: members(of: estate, spec), kept: kept)]
    }

    /// Requests the certificate with which a member authenticates itself to other members and to routers.
    package static func certificate(for host: Host, in estate: Estate) -> CertificateRequest? {
        guard let spec = estate.database, members(of: estate, spec).contains(where: { $0.name == host.name }) else {
            return nil
        }
        return CertificateRequest(
            names: ["\(name).\(host.name)"],
            addresses: [host.address],
            path: DatabaseNames.certificate,
            keyPath: DatabaseNames.key,
            group: "mysql"
        )
    }

    private static let renewalPath = "/etc/systemd/system/trivet-database-tls.service"
    /// Returns the unit that makes MariaDB reload its certificates without a restart. A stopped server reads them when
    /// it starts. The reload also works on a member that has left the cluster and rejects other statements.
    ///
    /// On a new host, Debian's server is still running without Trivet's settings. It then generates an RSA key, which
    /// can take many seconds.
    private static func renewal(factor: Int) -> String {
        let client = DatabaseCommands.client(within: 60, factor: factor)
        return """
            [Unit]
            Description=MariaDB reads its certificates again
            After=mariadb.service

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/sh -c '! systemctl -q is-active mariadb || \(client) -e "SET wsrep_on = OFF; FLUSH SSL"'

            [Install]
            WantedBy=multi-user.target

            """
    }

    /// The systemd drop-in for a Galera member. Only the agent may start a member, because an automatic restart could
    /// discard data that no other member has. There is no start timeout, because a state transfer can take very long.
    private static let memberDropIn = """
        [Unit]
        StartLimitIntervalSec=0

        [Service]
        EnvironmentFile=-\(DatabaseNames.options)
        Restart=no
        TimeoutStartSec=infinity
        LimitNOFILE=65536
        OOMScoreAdjust=-500

        """

    private static let standaloneDropIn = """
        [Unit]
        StartLimitIntervalSec=0

        [Service]
        Restart=always
        RestartSec=2
        TimeoutStartSec=infinity
        LimitNOFILE=65536
        OOMScoreAdjust=-500

        """

    private static let single = Unit(
        DatabaseNames.unit,
        watches: DatabaseNames.startFiles,
        ready: Command("mariadb-admin", ["--no-defaults", "--socket=\(DatabaseNames.socket)", "ping"]),
        caution: "the databases are briefly unavailable"
    )

    package static func cluster(of estate: Estate, _ spec: DatabaseSpec) -> DatabaseCluster {
        DatabaseCluster(
            engine: spec.engine,
            members: members(of: estate, spec).map { DatabaseCluster.Member(host: $0.name, address: $0.address) }
        )
    }

    /// Returns the file that lists the members. Every host gets it, so that any agent can report the database status.
    private static func config(of estate: Estate, _ spec: DatabaseSpec) -> Resource {
        .file(File(DatabaseNames.config, SealedText(JSONEncoder.fileText(cluster(of: estate, spec)))))
    }

    package static func clusterStep(in design: Design) -> (any ClusterStep)? {
        design.estate.database.map { DatabaseStep(goal(of: design, $0)) }
    }

    package static func goal(of design: Design, _ spec: DatabaseSpec) -> DatabaseGoal {
        let users = spec.allUsers.map { user in
            DatabaseGoal.Account(
                user.name,
                at: "%",
                login: .password(design.password(of: user)),
                grants: user.writes.map { DatabaseGoal.Grant($0, mayWrite: true) }
                    + user.reads.map { DatabaseGoal.Grant($0, mayWrite: false) }
            )
        }
        return DatabaseGoal(
            cluster: cluster(of: design.estate, spec),
            databases: spec.databases.map(\.name),
            accounts: internalAccounts(design) + users
        )
    }

    /// Returns Trivet's own accounts, for state transfers, the routers' health checks and metrics.
    private static func internalAccounts(_ design: Design) -> [DatabaseGoal.Account] {
        let transfer = [
            "BINLOG MONITOR", "CONNECTION ADMIN", "LOCK TABLES", "PROCESS", "RELOAD", "REPLICATION SLAVE ADMIN",
            "SLAVE MONITOR",
        ]
        let numbers = ["BINLOG MONITOR", "PROCESS", "SLAVE MONITOR"]
        return [
            DatabaseGoal.Account(DatabaseNames.transferUser, at: "localhost", login: .socket, privileges: transfer),
            // `REFERENCES` lets the routers see the tables' engines, but no rows.
            DatabaseGoal.Account(
                DatabaseNames.watchUser,
                at: "%",
                login: .password(design.certificates.watch),
                privileges: ["REFERENCES"]
            ),
        ]
            + (design.estate.monitoring == nil
                ? [] : [.init(DatabaseNames.metricsUser, at: "localhost", login: .socket, privileges: numbers)])
    }
}

extension Design {
    /// Returns the user's password. Validation of the estate has already ensured that the secret exists.
    func password(of user: DatabaseUser) -> Secret { passwords[user.password.name] ?? Secret("") }
}
