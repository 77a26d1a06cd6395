import FoundationEssentials
import Systems

/// Renders the charts of a host's CPU, memory and disk usage over the last 24 hours.
enum HostCharts {
    static func section(_ host: String, _ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let day = snapshot.day else {
            // Show no error right after startup, when the metrics have not been requested yet.
            return snapshot.dayIsMissing
                ? none("Metrics are unavailable because Prometheus does not respond. Check <code>trivet status</code>.")
                : ""
        }
        guard let parts = day.hosts[host], !parts.isEmpty else {
            return none("There are no metrics yet. The first ones appear ten minutes after <code>trivet apply</code>.")
        }
        let lines = parts.sorted { order($0.key) < order($1.key) }.prefix(8).map { part, values in
            Plot.Line(title: title(part), values: values, top: 1, text: Plot.percent)
        }
        return Plot.section(lines, step: DailyMetrics.hostStep, until: day.end, now)
    }

    private static func none(_ words: HTML) -> HTML {
        "<section><h2>The last day</h2><p class=\"soft\">\(words)</p></section>"
    }

    private static func title(_ part: String) -> String {
        switch part {
        case "processor": "Processor"
        case "memory": "Memory"
        case "disks": "Disk activity"
        default: "Disk \(part)"
        }
    }

    /// Returns a sort key that puts the charts common to all hosts before those of single disks.
    private static func order(_ part: String) -> String {
        ["processor", "memory", "disks"].firstIndex(of: part).map { "\($0)" } ?? "3\(part)"
    }
}
