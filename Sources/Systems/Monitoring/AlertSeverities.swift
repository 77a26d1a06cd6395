import Escaping
import Estate

/// Renders the relabelling steps that set an alert's severity on its way from Prometheus to Alertmanager.
enum AlertSeverities {
    static func steps(_ spec: MonitoringSpec) -> [String] {
        spec.watches.compactMap(step) + (spec.ruleGroups.isEmpty ? [] : customSteps)
    }

    private static func step(for watch: Watch) -> String? {
        guard let severity = watch.severity else { return nil }
        let label: String
        switch watch.check {
        case .page, .port, .name: label = "instance"
        case .freshness, .heartbeat: label = "watch"
        case .metric: return nil
        }
        let name = Escape.regularExpression(watch.name)
        let pattern = Quote.yaml("(WatchFailed|WatchStale|WatchUnreadable|HeartbeatMissed);\(name)")
        return
            "{ source_labels: [alertname, \(label)], regex: \(pattern), target_label: severity, replacement: \(severity.rawValue) }"
    }

    /// Maps every severity to `critical` or `warning`. A rule may compute its severity, so the file cannot do this.
    private static let customSteps = [
        "{ source_labels: [trivet_rule, severity], regex: 'custom;(?i:critical|page|error|high|fatal|emergency)', target_label: __tmp_severity, replacement: critical }",
        "{ source_labels: [trivet_rule], regex: custom, target_label: severity, replacement: warning }",
        "{ source_labels: [__tmp_severity], regex: critical, target_label: severity, replacement: critical }",
        "{ regex: __tmp_severity, action: labeldrop }",
    ]
}
