/// What the estate is watched for, and who is told.
package struct MonitoringSpec: Sendable, Equatable {
    /// How long numbers are kept.
    package var keepDays: Int
    /// By the alert's name.
    package var tunings: [String: AlertTuning]
    /// In the order of the file.
    package var watches: [Watch]
    package var notify: NotifySpec?
    /// The host name of the dashboards; nil without them.
    package var grafana: String?
    package var grafanaImage: String

    package init(
        keepDays: Int = 90,
        tunings: [String: AlertTuning] = [:],
        watches: [Watch] = [],
        notify: NotifySpec? = nil,
        grafana: String? = nil,
        grafanaImage: String = StackSpec.grafanaImage
    ) {
        self.keepDays = keepDays
        self.tunings = tunings
        self.watches = watches
        self.notify = notify
        self.grafana = grafana
        self.grafanaImage = grafanaImage
    }

    /// Of those that hosts get for it.
    package var secrets: [SecretReference] {
        (notify?.secrets ?? []) + (grafana == nil ? [] : [StackSpec.grafanaSecret])
    }

    package var hasHeartbeats: Bool {
        watches.contains { watch in if case .heartbeat = watch.check { true } else { false } }
    }
}

/// What an estate changes of a default alert.
package enum AlertTuning: Sendable, Equatable {
    case off
    /// Another limit.
    case above(Double)
}

/// Something outside of the engines that must stay well.
package struct Watch: Sendable, Equatable {
    package enum Check: Sendable, Equatable {
        case page(PageWatch)
        /// `mail.weather.example:993` takes connections.
        case port(String)
        case name(NameWatch)
        case freshness(Freshness, within: Int)
        /// A job that calls an address: at least so often, and for no longer than it may run. Seconds.
        case heartbeat(within: Int, runs: Int?)
    }
    package var name: String
    package var check: Check

    package init(name: String, check: Check) {
        self.name = name
        self.check = check
    }
}

/// A page that must answer.
package struct PageWatch: Sendable, Equatable {
    package var address: String
    /// Nil for any that says all is well.
    package var status: Int?
    /// A text that must be on it.
    package var content: String?
    /// Milliseconds.
    package var under: Int
    /// Seconds that its certificate must still be valid for.
    package var certificate: Int

    package init(
        address: String,
        status: Int? = nil,
        content: String? = nil,
        under: Int = 10_000,
        certificate: Int = 14 * 86400
    ) {
        self.address = address
        self.status = status
        self.content = content
        self.under = under
        self.certificate = certificate
    }
}

/// A name that the DNS must know.
package struct NameWatch: Sendable, Equatable {
    package var name: String
    /// The address that it must lead to; nil for any.
    package var address: String?
    /// Who is asked.
    package var server: String

    package init(name: String, address: String? = nil, server: String = "1.1.1.1") {
        self.name = name
        self.address = address
        self.server = server
    }
}

/// Something that must change now and then.
package enum Freshness: Sendable, Equatable, Codable {
    /// A file on a volume, by its time; `volume` as Docker calls it.
    case file(volume: String, path: String)
    /// A page by its `Last-Modified`, or by a time in its JSON, such as `run.time`.
    case page(String, value: String?)
    /// The newest time that a query of a database gives.
    case query(database: String, sql: String)
}

/// Who is told of alerts.
package struct NotifySpec: Sendable, Equatable {
    package struct Telegram: Sendable, Equatable {
        package var chat: Int
        package var token: SecretReference
        /// A Bot API server of one's own; nil for Telegram's.
        package var api: String?

        package init(chat: Int, token: SecretReference, api: String? = nil) {
            self.chat = chat
            self.token = token
            self.api = api
        }
    }

    package struct Email: Sendable, Equatable {
        package var to: String
        package var from: String
        /// With its port.
        package var server: String
        package var user: String?
        package var password: SecretReference?

        package init(to: String, from: String, server: String, user: String? = nil, password: SecretReference? = nil) {
            self.to = to
            self.from = from
            self.server = server
            self.user = user
            self.password = password
        }
    }

    package struct Ntfy: Sendable, Equatable {
        package var topic: String
        package var token: SecretReference?

        package init(topic: String, token: SecretReference? = nil) {
            self.topic = topic
            self.token = token
        }
    }

    package var telegram: Telegram?
    package var email: Email?
    package var ntfy: Ntfy?
    /// Addresses that are as good as passwords.
    package var slack: SecretReference?
    package var discord: SecretReference?
    package var webhook: SecretReference?
    /// Warnings wait until it is over; critical alerts never do.
    package var quiet: DaySpan?
    /// An outside address that raises the alarm when it hears nothing.
    package var deadMan: SecretReference?

    package init(
        telegram: Telegram? = nil,
        email: Email? = nil,
        ntfy: Ntfy? = nil,
        slack: SecretReference? = nil,
        discord: SecretReference? = nil,
        webhook: SecretReference? = nil,
        quiet: DaySpan? = nil,
        deadMan: SecretReference? = nil
    ) {
        self.telegram = telegram
        self.email = email
        self.ntfy = ntfy
        self.slack = slack
        self.discord = discord
        self.webhook = webhook
        self.quiet = quiet
        self.deadMan = deadMan
    }

    package var secrets: [SecretReference] {
        [telegram?.token, email?.password, ntfy?.token, slack, discord, webhook, deadMan].compactMap(\.self)
    }
}

/// The alerts that every watched estate has, by the names that `monitoring.alerts` takes.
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
    case serviceDown = "ServiceDown"
    case serviceShort = "ServiceShort"
    case serviceCrashes = "ServiceCrashes"
    case serviceMetricsMissing = "ServiceMetricsMissing"
    case updateFailed = "UpdateFailed"
    case edgeStale = "EdgeStale"
    case databaseDown = "DatabaseDown"
    case databaseMemberMissing = "DatabaseMemberMissing"
    case databaseMemberBehind = "DatabaseMemberBehind"
    case databaseSlowed = "DatabaseSlowed"
    case databaseConnections = "DatabaseConnections"
    case storageBroken = "StorageBroken"
    case storageWarns = "StorageWarns"
    case storageFull = "StorageFull"
    case volumeFull = "VolumeFull"
    case watchFailed = "WatchFailed"
    case watchStale = "WatchStale"
    case watchUnreadable = "WatchUnreadable"
    case heartbeatMissed = "HeartbeatMissed"
    case certificateExpires = "CertificateExpires"
    case ownCertificateExpires = "OwnCertificateExpires"
    case backupProblem = "BackupProblem"
    case tunnelDown = "TunnelDown"
    case notificationsFailing = "NotificationsFailing"
    case monitoringBroken = "MonitoringBroken"

    /// The share from which on it fires, where the estate may choose another.
    package var share: Double? {
        switch self {
        case .diskFull, .inodesFull: 0.92
        case .databaseConnections: 0.8
        case .storageFull: 0.7
        case .volumeFull: 0.9
        default: nil
        }
    }
}
