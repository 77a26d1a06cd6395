/// The settings for metrics, alerts, custom checks and notifications.
package struct MonitoringSpec: Sendable, Equatable {
    /// The retention period of metrics, in days.
    package var keepDays: Int = 90
    /// The overrides for built-in alerts, keyed by alert name.
    package var tunings: [String: AlertTuning] = [:]
    /// The checks that the operator has defined, in file order.
    package var watches: [Watch] = []
    /// The disk space for metrics on each Prometheus host, in bytes.
    package var keepBytes: Int = 2 << 30
    /// The maximum number of series that one task may expose.
    package var sampleLimit = 25_000
    /// The files and directories in `monitoring.rules`.
    package var rulePaths: [String] = []
    /// The rules from those files and from the `metric` watches. They are set only when all files are checked.
    package var ruleGroups: [RuleGroup] = []
    package var notify: NotifySpec?
    /// The host name of Grafana, or nil if Grafana is not deployed.
    package var grafana: String?
    package var grafanaImage: String = StackSpec.grafanaImage
    /// The directory of the operator's dashboards, relative to the estate file.
    package var grafanaDashboards: String?

    /// The settings of an estate file that does not mention monitoring.
    package static let standard = MonitoringSpec()

    /// The first words of the names of the platform's metrics. Applications and recording rules must not use them.
    package static let platformMetrics = ["trivet", "node", "mysql", "probe", "prometheus", "alertmanager"]

    /// The secrets that hosts need for monitoring and notifications.
    package var secrets: [SecretReference] {
        (notify?.secrets ?? []) + (grafana == nil ? [] : [StackSpec.grafanaSecret])
    }

    package var hasHeartbeats: Bool {
        watches.contains { watch in if case .heartbeat = watch.check { true } else { false } }
    }
}

/// An override for a built-in alert.
package enum AlertTuning: Sendable, Equatable {
    case off
    /// Makes the alert fire above this usage fraction, such as 0.95, instead of its default threshold.
    case above(Double)
}

/// A monitoring check that the operator defines, such as "this page responds".
package struct Watch: Sendable, Equatable {
    package enum Check: Sendable, Equatable {
        case page(PageWatch)
        /// Checks that an address such as `mail.weather.example:993` accepts TCP connections.
        case port(String)
        case name(NameWatch)
        case freshness(Freshness, within: Int)
        /// Checks that a job calls its heartbeat URL at least every `within` seconds, and takes at most `runs` seconds.
        case heartbeat(within: Int, runs: Int?)
        /// Alerts once a PromQL query has returned a series for `lasting` seconds.
        case metric(String, lasting: Int)
    }
    package enum Severity: String, Sendable, CaseIterable { case critical, warning }

    package var name: String
    package var check: Check
    /// The severity of the watch's alerts, or nil for the default of its kind.
    package var severity: Severity?

    package init(name: String, check: Check, severity: Severity? = nil) {
        self.name = name
        self.check = check
        self.severity = severity
    }
}

/// An HTTP check of a URL.
package struct PageWatch: Sendable, Equatable {
    package var address: String
    /// The expected HTTP status code, or nil to accept any successful one.
    package var status: Int?
    /// Text that the response body must contain.
    package var content: String?
    /// The maximum response time, in milliseconds.
    package var under = 10_000
    /// The minimum remaining validity of the TLS certificate, in seconds.
    package var certificate: Int = 14 * 86400
}

/// A check that a host name resolves in DNS.
package struct NameWatch: Sendable, Equatable {
    package var name: String
    /// The address that the name must resolve to, or nil to accept any.
    package var address: String?
    /// The DNS server to query.
    package var server: String
}

/// The source of the timestamp for a check that data is updated regularly.
package enum Freshness: Sendable, Equatable, Codable {
    /// The modification time of the newest file at or below a path or pattern. `volume` is the Docker name.
    case file(volume: String, path: String)
    /// A URL's `Last-Modified` header, or a timestamp in its JSON response at a path such as `run.time`.
    case page(String, value: String?)
    /// The timestamp that an SQL query returns.
    case query(database: String, sql: String)
}

/// The channels to which alert notifications are sent.
package struct NotifySpec: Sendable, Equatable {
    package struct Telegram: Sendable, Equatable {
        package var chat: Int
        package var token: SecretReference
        /// The URL of a self-hosted Bot API server, or nil to use Telegram's.
        package var api: String?
    }

    package struct Email: Sendable, Equatable {
        package var to: String
        package var from: String
        /// The SMTP server, as `host:port`.
        package var server: String
        package var user: String?
        package var password: SecretReference?
    }

    package struct Ntfy: Sendable, Equatable {
        package var topic: String
        package var token: SecretReference?
    }

    package var telegram: Telegram?
    package var email: Email?
    package var ntfy: Ntfy?
    /// The Slack webhook URL. Webhook URLs grant access, so they are stored as secrets.
    package var slack: SecretReference?
    package var discord: SecretReference?
    package var webhook: SecretReference?
    /// The quiet hours, during which warnings are postponed. Critical alerts are always sent immediately.
    package var quiet: DaySpan?
    /// The URL of an external dead man's switch, which raises an alarm when Trivet stops calling it.
    package var deadMan: SecretReference?

    package static let withoutChannels = NotifySpec()

    package var secrets: [SecretReference] {
        [telegram?.token, email?.password, ntfy?.token, slack, discord, webhook, deadMan].compactMap(\.self)
    }
}

/// The built-in alerts. The raw values are the names that `monitoring.alerts` accepts.
package enum DefaultAlert: String, Sendable, CaseIterable {
    case hostDown = "HostDown"
    case exporterDown = "ExporterDown"
    case diskFull = "DiskFull"
    case inodesFull = "InodesFull"
    case diskFills = "DiskFills"
    case readOnly = "ReadOnly"
    case mountStuck = "MountStuck"
    case fsyncGuardDown = "FsyncGuardDown"
    case diskBroken = "DiskBroken"
    case raidDegraded = "RaidDegraded"
    case memoryShort = "MemoryShort"
    case outOfMemory = "OutOfMemory"
    case clockWrong = "ClockWrong"
    case unitFailed = "UnitFailed"
    case swarmNoLeader = "SwarmNoLeader"
    case routeDown = "RouteDown"
    case routeErrors = "RouteErrors"
    case serviceDown = "ServiceDown"
    case serviceShort = "ServiceShort"
    case serviceUnhealthy = "ServiceUnhealthy"
    case serviceCrashes = "ServiceCrashes"
    case serviceMetricsMissing = "ServiceMetricsMissing"
    case updateFailed = "UpdateFailed"
    case edgeStale = "EdgeStale"
    case databaseDown = "DatabaseDown"
    case databaseMemberMissing = "DatabaseMemberMissing"
    case databaseMemberBehind = "DatabaseMemberBehind"
    case databaseSlowed = "DatabaseSlowed"
    case databaseConnections = "DatabaseConnections"
    case postgresDown = "PostgresDown"
    case postgresMemberMissing = "PostgresMemberMissing"
    case postgresConnections = "PostgresConnections"
    case postgresArchiveFails = "PostgresArchiveFails"
    case postgresNeedsVacuum = "PostgresNeedsVacuum"
    case storageBroken = "StorageBroken"
    case storageWarns = "StorageWarns"
    case storageFull = "StorageFull"
    case volumeFull = "VolumeFull"
    case volumeMisplaced = "VolumeMisplaced"
    case databaseDataSetAside = "DatabaseDataSetAside"
    case oldCopyChanged = "OldCopyChanged"
    case registryFull = "RegistryFull"
    case watchFailed = "WatchFailed"
    case watchStale = "WatchStale"
    case watchUnreadable = "WatchUnreadable"
    case heartbeatMissed = "HeartbeatMissed"
    case certificateExpires = "CertificateExpires"
    case ownCertificateExpires = "OwnCertificateExpires"
    case backupProblem = "BackupProblem"
    case tunnelDown = "TunnelDown"
    case dnsRecordsStale = "DNSRecordsStale"
    case notificationsFailing = "NotificationsFailing"
    case monitoringBroken = "MonitoringBroken"

    /// The default fraction at which the alert fires, or nil if it has no configurable threshold.
    package var share: Double? {
        switch self {
        case .diskFull, .inodesFull: 0.92
        case .databaseConnections, .postgresConnections, .registryFull: 0.8
        case .storageFull: 0.7
        case .volumeFull: 0.9
        case .routeErrors: 0.05
        default: nil
        }
    }
}
