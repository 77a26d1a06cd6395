package import FoundationEssentials

/// One event in a host's journal.
package struct JournalEntry: Sendable, Equatable, Codable {
    /// The names of common events. The journal accepts any name, so that an older agent can read a newer agent's
    /// events.
    package enum What {
        package static let agentStarted = "agent started"
        package static let unexpectedBoot = "unexpected boot of"
        package static let restart = "restart of"
        package static let nodeDown = "host down"
        package static let nodeUp = "host up"
        package static let leader = "leader changed"
        package static let updated = "update completed"
        package static let rolledBack = "update rolled back"
        package static let paused = "update paused"
        package static let release = "release of"
        package static let died = "container died"
        package static let routeLost = "route lost its last task"
        package static let routeServed = "route served again"
        package static let newRoute = "new route served"
        package static let upgradeBegun = "host upgrades itself"
        package static let upgraded = "packages upgraded"
        package static let upgradeFailed = "upgrade failed"
        package static let connectorStopped = "connector stopped"
        package static let alert = "alert"
        package static let alertOver = "alert over"
        package static let journalDamaged = "journal was damaged"
    }

    /// A sequence number that starts at 1 on each host. It is 0 until the entry is stored.
    package var id: Int
    package var time: Date
    package var host: String
    /// The login name of the user who caused the event, or `agent`.
    package var who: String
    package var what: String
    /// The service, route, node or stack that the event concerns.
    package var subject: String
    package var detail: String

    package init(
        id: Int = 0,
        time: Date,
        host: String,
        who: String = "agent",
        what: String,
        subject: String = "",
        detail: String = ""
    ) {
        self.id = id
        self.time = time
        self.host = host
        self.who = who
        self.what = what
        self.subject = subject
        self.detail = detail
    }
}

/// Selects events by their time and by what they concern.
package struct EventFilter: Sendable, Equatable {
    /// The events of hosts that explain what has happened to any stack.
    private static let causes: [String] = [
        JournalEntry.What.unexpectedBoot, JournalEntry.What.restart, JournalEntry.What.nodeDown,
        JournalEntry.What.nodeUp,
    ]

    package var since: Date?
    package var until: Date?
    /// A stack's name and the names of its routes. It is empty for all events.
    package var names: [String]

    package init(since: Date? = nil, until: Date? = nil, names: [String] = []) {
        self.since = since
        self.until = until
        self.names = names
    }

    package func admits(_ event: JournalEntry) -> Bool {
        guard event.time >= since ?? event.time, event.time <= until ?? event.time else { return false }
        return names.isEmpty || Self.causes.contains(event.what) || concernsStack(event)
    }

    package func concernsStack(_ event: JournalEntry) -> Bool {
        guard let stack = names.first else { return false }
        let text = "\(event.what) \(event.subject) \(event.detail)".utf8
        let words = text.split { " ,:;()`/".utf8.contains($0) }
        return words.contains { word in
            word.starts(with: "\(stack)_".utf8) || names.dropFirst().contains { word.elementsEqual($0.utf8) }
        } || event.subject == stack || event.what == "trivet deploy \(stack)"
    }
}

/// The request body of `POST /v1/events`. The agent adds the time and the host.
package struct JournalNote: Sendable, Equatable, Codable {
    package var who: String
    package var what: String
    package var subject: String
    package var detail: String

    package init(who: String, what: String, subject: String, detail: String) {
        self.who = who
        self.what = what
        self.subject = subject
        self.detail = detail
    }
}

/// The merged events of all hosts, and the hosts that did not respond.
package struct EstateEvents: Sendable, Equatable, Codable {
    package var events: [JournalEntry]
    /// The error of each host that did not respond, by host name.
    package var missing: [String: String] = [:]

    package init(events: [JournalEntry]) { self.events = events }

    /// Keeps one event for each apply, which every host records. The events must be sorted by time.
    package mutating func removeCopies() {
        var applies: [[String]: (time: Date, hosts: Set<String>)] = [:]
        var kept: [JournalEntry] = []
        for event in events {
            let key: [String] = [event.who, event.what, event.subject, event.detail]
            if let seen = applies[key], !seen.hosts.contains(event.host),
                abs(seen.time.timeIntervalSince(event.time)) <= Self.copyDelay
            {
                applies[key]?.hosts.insert(event.host)
                continue
            }
            if event.detail.utf8.starts(with: "Plan: ".utf8) { applies[key] = (event.time, [event.host]) }
            kept.append(event)
        }
        events = kept
    }

    /// The most seconds between the times at which two hosts record the same apply.
    private static let copyDelay = 10.0
}

/// One line of a container's log, or a remark about the logs.
package struct LogEntry: Sendable, Equatable, Codable {
    /// The name of the service or container, followed by the task's slot if it has one, such as `site_web.1`.
    package var source: String
    package var host: String
    /// `stdout` or `stderr`.
    package var stream: String
    /// Docker's RFC 3339 timestamp with nanoseconds, or an empty string if there is none.
    package var time: String
    package var text: String

    package init(source: String, host: String, stream: String, time: String, text: String) {
        self.source = source
        self.host = host
        self.stream = stream
        self.time = time
        self.text = text
    }

    package init(remark: String) { self.init(source: "", host: "", stream: "", time: "", text: remark) }

    package var isRemark: Bool { stream.isEmpty }
}
