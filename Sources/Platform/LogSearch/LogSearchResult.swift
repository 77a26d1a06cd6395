package import Systems

/// The matches of a ``LogSearch``, and the logs that it could not cover.
package struct LogSearchResult: Sendable, Equatable, Codable {
    /// The newest matches, oldest first.
    package var lines: [LogEntry] = []
    /// Whether older matches were left out.
    package var hasMore = false
    /// The number of containers that the search selected.
    package var containers = 0
    /// The containers whose logs were not searched completely, by the reason.
    package var unfinished: [String: [String]] = [:]
    /// The error of each host that was not searched, by host name.
    package var missing: [String: String] = [:]
    /// The reason why the search is not valid.
    package var fault: String?

    package init(fault: String? = nil) { self.fault = fault }

    package mutating func merge(_ other: LogSearchResult, limit: Int) {
        var timed: [(time: Int, line: LogEntry)] = []
        for line in lines + other.lines { timed.append((LogTime.stamp(line.time)?.nanoseconds ?? 0, line)) }
        timed.sort { $0.time < $1.time }
        lines = timed.suffix(limit).map { $0.line }
        hasMore = hasMore || other.hasMore || timed.count > limit
        containers &+= other.containers
        fault = fault ?? other.fault
        unfinished.merge(other.unfinished) { $0 + $1 }
        missing.merge(other.missing) { first, _ in first }
    }

    /// Describes each host and log in which matches may have been missed.
    package var gaps: [String] {
        var gaps: [String] = missing.map { "\($0.key) was not searched: \($0.value)" }
        for (reason, sources) in unfinished {
            let names = Set(sources).sorted().joined(separator: ", ")
            gaps.append("the search of \(names) did not finish: \(reason)")
        }
        return gaps.sorted()
    }

    /// A remark for a result that is empty or shortened.
    package var remark: String? {
        if hasMore { return "older matches were left out; the limit is \(lines.count)" }
        guard lines.isEmpty else { return nil }
        guard unfinished.isEmpty else { return "no match was found in the part that was searched" }
        return "no match was found in \(containers) \(containers == 1 ? "container" : "containers")"
    }
}
