package import Estate

/// A Prometheus scrape job: the hosts and port to scrape, and the metrics to keep.
package struct ScrapeTarget: Sendable {
    /// The value of the `job` label in Prometheus.
    package var name: String
    package var port: Int
    package var hosts: [Host]
    /// A regular expression for the metric names to keep, or nil to keep all.
    package var kept: String?
    /// A regular expression for the series to drop. It matches the metric name and `state` label, as in
    /// `unit_state;inactive`.
    package var dropped: String?
    /// Whether the target is scraped twice as often as the others, because it shows whether a host is up.
    package var isFrequent: Bool

    package init(
        name: String,
        port: Int,
        hosts: [Host],
        kept: String? = nil,
        dropped: String? = nil,
        isFrequent: Bool = false
    ) {
        self.name = name
        self.port = port
        self.hosts = hosts
        self.kept = kept
        self.dropped = dropped
        self.isFrequent = isFrequent
    }
}
