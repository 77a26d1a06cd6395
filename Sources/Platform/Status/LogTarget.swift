import Escaping
import Planning
package import Systems

/// Identifies a service or container log to request from an agent, with optional filters.
package struct LogTarget: Sendable, Hashable {
    /// The query string for the agent, such as `service=site_web`.
    package var query: String
    /// Limits the log to one replica, such as `site_web.1`.
    package var source: String?
    /// Limits the log to the tasks on this host.
    package var host: String?

    package init(query: String, source: String? = nil, host: String? = nil) {
        self.query = query
        self.source = source
        self.host = host
    }

    package static func service(_ name: String, source: String? = nil, host: String? = nil) -> LogTarget {
        LogTarget(query: "service=\(Escape.url(name))", source: source, host: host)
    }

    package static func container(_ id: String) -> LogTarget { LogTarget(query: "container=\(Escape.url(id))") }

    /// Whether the target is one container. Its log ends with the container, whereas a service's log outlives its
    /// tasks.
    package var isContainer: Bool { query.hasPrefix("container=") }

    /// Turns a read error into a log entry, so that it appears among the lines as Docker's own errors do.
    package func remark(_ error: any Error) -> LogEntry {
        let name = source ?? query.split(separator: "=").last.map(String.init) ?? ""
        let words = "\(error)".split(whereSeparator: \.isNewline).joined(separator: " ")
        return LogEntry(source: name, host: host ?? "", stream: "stderr", time: "", text: words)
    }

    package var isWhole: Bool { source == nil && host == nil }

    package func includes(_ line: LogEntry) -> Bool {
        (source == nil || source == line.source) && (host == nil || host == line.host)
    }
}

/// Limits a log by time and by number of lines.
package struct LogRange: Sendable, Equatable {
    /// The number of most recent lines to return, or nil for all.
    package var tail: Int?
    package var since: LogTime?
    package var until: LogTime?

    package init(tail: Int? = nil, since: LogTime? = nil, until: LogTime? = nil) {
        self.tail = tail
        self.since = since
        self.until = until
    }

    package func contains(_ time: LogTime) -> Bool { time >= since ?? time && time <= until ?? time }
}
