package import Estate
package import FoundationEssentials

/// The firing alerts, the active silences and the status of all watches.
package struct AlertsReport: Sendable, Equatable, Codable {
    /// The command that prints this report. The report should not suggest it as a next step.
    package static let command = "trivet alerts"

    package struct Alert: Sendable, Equatable, Codable {
        package var name: String
        /// `critical` or `warning`.
        package var severity: String
        package var summary: String
        /// The command that the operator should run next.
        package var next: String
        package var since: Date
        /// The reason why the alert needs no attention: it is silenced, inhibited by another alert, or about to
        /// resolve.
        package var quiet: String?

        package init(name: String, severity: String, summary: String, next: String, since: Date, quiet: String? = nil) {
            self.name = name
            self.severity = severity
            self.summary = summary
            self.next = next
            self.since = since
            self.quiet = quiet
        }
    }

    package struct Silence: Sendable, Equatable, Codable {
        package var id: String
        package var what: String
        package var who: String
        package var why: String
        package var until: Date

        package init(id: String, what: String, who: String, why: String, until: Date) {
            self.id = id
            self.what = what
            self.who = who
            self.why = why
            self.until = until
        }
    }

    /// The status of one watch, which is a check defined in the estate file.
    package struct Watch: Sendable, Equatable, Codable {
        package var name: String
        package var isWell: Bool
        /// The latest result for display, such as `responds with 200 in 0.13 s`.
        package var now: String
        /// The time at which the watched data last changed or the job last succeeded.
        package var last: Date?
        /// The heartbeat URL that the watched job calls.
        package var address: String?

        package init(name: String, isWell: Bool, now: String, last: Date? = nil, address: String? = nil) {
            self.name = name
            self.isWell = isWell
            self.now = now
            self.last = last
            self.address = address
        }
    }

    /// The alerts, sorted with critical ones first and then by start time.
    package var alerts: [Alert]
    package var silences: [Silence]
    /// The results of the checks that the estate file defines, and any failing rules and scrapes, sorted by name.
    package var watches: [Watch]

    package init(alerts: [Alert], silences: [Silence], watches: [Watch] = []) {
        self.alerts = alerts.sorted { ($0.severity, $0.since, $0.summary) < ($1.severity, $1.since, $1.summary) }
        self.silences = silences
        self.watches = watches.sorted { $0.name < $1.name }
    }
}

/// The request body of `POST /v1/alerts/silences`.
package struct SilenceRequest: Sendable, Equatable, Codable {
    /// The Prometheus label that the silence matches.
    package enum Label: String, Sendable, Codable {
        case alert = "alertname"
        case host = "instance"
        /// The label that names a freshness, heartbeat or metric check. HTTP and port checks use the `instance` label,
        /// like hosts.
        case watch
    }

    package var label: Label
    /// The name of an alert, of a host or of a watch.
    package var what: String
    package var seconds: Int
    package var why: String
    package var who: String

    package init(label: Label, what: String, seconds: Int, why: String, who: String) {
        self.label = label
        self.what = what
        self.seconds = seconds
        self.why = why
        self.who = who
    }

    /// Returns the label that identifies a host, alert or watch, or nil if the estate has none with this name.
    package static func label(of name: String, in estate: Estate) -> Label? {
        if estate.hosts.contains(where: { $0.name == name }) { return .host }
        if DefaultAlert(rawValue: name) != nil || name == RuleGroup.failureAlert { return .alert }
        let rules: [RuleGroup.Rule] = estate.monitoring?.ruleGroups.flatMap(\.rules) ?? []
        if rules.contains(where: { $0.isAlert && $0.name == name }) { return .alert }
        guard let watch = estate.monitoring?.watches.first(where: { $0.name == name }) else { return nil }
        switch watch.check {
        case .freshness, .heartbeat, .metric: return .watch
        case .page, .port, .name: return .host
        }
    }
}
