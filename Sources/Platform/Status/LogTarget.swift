import Escaping
import Planning
package import Systems

/// One log that an agent has, and whose lines of it are wanted.
package struct LogTarget: Sendable, Hashable {
    /// As agents take it: `service=site_web`.
    package var query: String
    /// Of this replica alone: `site_web.1`.
    package var source: String?
    /// Of tasks on this host alone.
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

    /// A container's log ends with it; a service's tasks come and go.
    package var isContainer: Bool { query.hasPrefix("container=") }

    /// That it cannot be read stands among its lines, as Docker's own remarks do.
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

/// Which lines of each log are wanted.
package struct LogRange: Sendable, Equatable {
    /// The last so many; nil for all.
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
