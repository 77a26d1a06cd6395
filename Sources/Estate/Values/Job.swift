/// A command that runs by the clock, once in the estate, in a new container like those of a service.
package struct Job: Sendable, Equatable, Codable {
    package var name: String
    package var stack: String
    package var service: String
    /// Nil for the service's own.
    package var command: [String]?
    package var schedule: Schedule
    /// Seconds after which it is stopped.
    package var timeout: Int?

    /// The name under which alerts know a job.
    package static func watch(_ name: String) -> String { "job \(name)" }
    /// Seconds without a success after which it is missed: its period, and time to catch up and to run.
    package var patience: Int { schedule.period + max(600, min(schedule.period, 7200)) + (timeout ?? 0) }
}

/// When a job runs.
package struct Schedule: Sendable, Equatable, Codable {
    package var text: String
    /// Seconds.
    package var period: Int
    /// Seconds from the start of 1970 to its first time, by the hosts' clocks; nil where no time of the day is named.
    private var offset: Int?

    /// Reads `daily 03:00`, `sunday 03:00`, `hourly` and `every 15m`.
    package init?(_ text: String) {
        self.text = text
        if let time = UpgradeWindow(text.lowercased()) {
            period = (time.weekday == nil ? 1 : 7) * Periods.day
            // 1970 began with a Thursday.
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

    /// Its last time up to now, and the number of that turn, which stays the same when clocks are set back in autumn.
    ///
    /// - Parameter zone: seconds east of Greenwich.
    package func last(before now: Int, zone: Int) -> Occurrence {
        let shift = offset.map { $0 - zone } ?? 0
        let turn = (now - shift) / period
        return Occurrence(turn: turn * period + (offset ?? 0), time: turn * period + shift)
    }
}
