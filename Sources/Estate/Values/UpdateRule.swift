import Escaping

/// The tag ranges and timing of a stack's automatic image updates.
package struct UpdateRule: Sendable, Equatable, Codable {
    /// The allowed tag range of each service. The empty key holds the default for all other services.
    package var tags: [String: TagRange] = [:]
    /// The delay in seconds between discovering a new image and deploying it. If nil, a default applies that depends on
    /// the image's registry.
    package var wait: Int?
    /// The time of day in which updates may run, or nil for each service's default.
    package var window: DaySpan?
    /// How long an updated service is monitored for failures once all its tasks are running, in seconds.
    package var trial = 120
    /// The settings that differ for single services, by service name.
    package var services: [String: ServiceUpdateRule]?
    /// Whether the estate file says `off` for the stack, as opposed to saying nothing.
    package var isTurnedOff: Bool?

    package init() {}

    package func range(of service: String) -> TagRange? {
        if let range = services?[service]?.tags { return range }
        return tags[service] ?? tags[""]
    }

    /// Returns the range for a service with this tag. A range for the whole stack leaves a tag such as `pg16` alone.
    package func range(of service: String, tag: String) -> TagRange? {
        guard TagRange.Version(tag)?.isOfVariant == true else { return range(of: service) }
        return services?[service]?.tags ?? tags[service]
    }
}

/// A daily time range, in minutes since midnight. It may cross midnight.
package struct DaySpan: Sendable, Equatable, Codable, CustomStringConvertible {
    package static let whole = DaySpan(from: 0, to: 1440)

    package var from: Int
    package var to: Int

    package init(from: Int, to: Int) {
        self.from = from
        self.to = to
    }

    /// Parses a time range such as `22:00-07:00`.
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
        [minute / 60, minute % 60].map { Digits.padded($0, to: 2) }.joined(separator: ":")
    }
}
