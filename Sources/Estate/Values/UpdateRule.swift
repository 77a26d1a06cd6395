/// What `update:` says of a stack besides its policy.
package struct UpdateRule: Sendable, Equatable, Codable {
    /// By service; below the empty name for all others.
    package var tags: [String: TagRange] = [:]
    /// Seconds for which a new image must have been known; nil for the default of its registry.
    package var wait: Int?
    /// Nil for the default of each service.
    package var window: DaySpan?
    /// Seconds for which a new image is judged once all its tasks run.
    package var trial = 120

    package init() {}

    package func range(of service: String) -> TagRange? { tags[service] ?? tags[""] }
}

/// A part of each day, in minutes since midnight. It may reach over midnight.
package struct DaySpan: Sendable, Equatable, Codable, CustomStringConvertible {
    package static let whole = DaySpan(from: 0, to: 1440)

    package var from: Int
    package var to: Int

    package init(from: Int, to: Int) {
        self.from = from
        self.to = to
    }

    /// Reads `22:00-07:00`.
    package init?(_ text: String) {
        let minutes = text.split(separator: "-").map { UpgradeWindow("daily \($0)")?.minute }
        guard minutes.count == 2, let from = minutes[0], let to = minutes[1], from != to else { return nil }
        self.init(from: from, to: to)
    }

    package func contains(_ minute: Int) -> Bool {
        from < to ? minute >= from && minute < to : minute >= from || minute < to
    }

    package var description: String { "\(Self.time(from))-\(Self.time(to))" }

    package static func time(_ minute: Int) -> String {
        [minute / 60, minute % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }
}
