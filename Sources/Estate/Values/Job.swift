/// A scheduled command. Each run happens on one host, in a new container with the configuration of a service.
package struct Job: Sendable, Equatable, Codable {
    package var name: String
    package var stack: String
    package var service: String
    /// The command to run, or nil to run the service's own command.
    package var command: [String]?
    package var schedule: Schedule
    /// The maximum run time in seconds, after which the job is stopped.
    package var timeout: Int?

    /// Returns the name that identifies a job in alerts.
    package static func watch(_ name: String) -> String { "job \(name)" }
    /// The seconds without a successful run after which the job counts as missed: its interval, plus a grace period and
    /// its timeout.
    package var patience: Int { schedule.period + max(600, min(schedule.period, 7200)) + (timeout ?? 0) }
}

/// The recurring schedule of a job.
package struct Schedule: Sendable, Equatable, Codable {
    package var text: String
    /// The interval between runs, in seconds.
    package var period: Int
    /// The offset in seconds that aligns runs to the configured weekday and time, counted from the start of 1970 in the
    /// hosts' time zone. It is nil for plain intervals such as `every 15m`.
    private var offset: Int?

    /// Parses a schedule such as `daily 03:00`, `sunday 03:00`, `hourly` or `every 15m`.
    package init?(_ text: String) {
        self.text = text
        if let time = UpgradeWindow(text.lowercased()) {
            period = (time.weekday == nil ? 1 : 7) * Periods.day
            // Count the weekday from Thursday, because Unix time starts on Thursday, 1 January 1970.
            offset = (time.weekday.map { ($0 + 3) % 7 } ?? 0) * Periods.day + time.minute * 60
        } else if let seconds = text == "hourly"
            ? 3600 : text.hasPrefix("every ") ? Periods.seconds(String(text.dropFirst(6))) : nil, seconds >= 60
        {
            period = seconds
        } else {
            return nil
        }
    }

    package struct Occurrence: Sendable {
        package var turn: Int
        package var time: Int
    }

    /// Returns the latest scheduled run at or before `now`. Its `turn` identifies the run, and stays the same when
    /// daylight saving time ends.
    ///
    /// - Parameter zone: the offset from UTC in seconds.
    package func last(before now: Int, zone: Int) -> Occurrence {
        let shift = offset.map { $0 - zone } ?? 0
        let turn = (now - shift) / period
        return Occurrence(turn: turn * period + (offset ?? 0), time: turn * period + shift)
    }
}
