package import Estate

/// Where hosts give numbers of one kind, and which of them somebody looks at.
package struct ScrapeTarget: Sendable {
    /// As Prometheus calls it, a `job`.
    package var name: String
    package var port: Int
    package var hosts: [Host]
    /// A pattern of their names; nil for all.
    package var kept: String?
    /// A pattern of a name and its `state`, as `unit_state;inactive`.
    package var dropped: String?
    /// Twice as often as others: by these it is known whether a host answers.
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
