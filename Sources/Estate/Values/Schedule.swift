import Escaping

/// The recurring schedule of a job: an interval, or times in the calendar.
/// See docs/internals/swarm.md, "Schedules and time zones".
package struct Schedule: Sendable, Equatable, Codable {
    package struct Occurrence: Sendable {
        /// Identifies the run.
        package var turn: Int
        package var time: Int
    }

    package var text: String
    /// The interval between runs, in seconds. It is a century for a schedule that older agents do not understand, so
    /// that they neither run the job nor miss it.
    package var period: Int = Schedule.century
    /// The wall time of the first run in 1970, for a single daily or weekly time. Older agents need it.
    private var offset: Int?
    /// Empty for an interval such as `every 15m`.
    private var expressions: [CronExpression] = []

    private enum CodingKeys: String, CodingKey { case text, period, offset }

    private static let century = 36_500 * Periods.day
    /// The most days between two runs. 29 February falls on the same weekday every 28 years.
    private static let longestGap = 28 * 366

    /// Parses a schedule such as `daily 03:00`, `0 7 * * 1-5` or `every 15m`. Semicolons separate several.
    package init?(_ text: String) {
        guard let schedule = try? Schedule(parsing: text) else { return nil }
        self = schedule
    }

    init(parsing text: String) throws {
        self.text = text
        let lower = text.lowercased()
        if lower == "hourly" || lower.hasBytePrefix("every ") {
            let seconds: Int? = lower == "hourly" ? 3600 : Periods.seconds(lower.trimmingBytePrefix("every "))
            guard let seconds else { throw ScheduleError() }
            guard seconds >= 60 else { throw ScheduleError(detail: "the shortest interval is one minute") }
            period = seconds
            return
        }
        for part in lower.splitBytes(at: ";") { expressions += try CronExpression.parse(part) }
        guard !expressions.isEmpty else { throw ScheduleError() }
        if let time = UpgradeWindow(lower) {
            period = (time.weekday == nil ? 1 : 7) * Periods.day
            // Count the weekday from Thursday, because Unix time starts on Thursday, 1 January 1970.
            let days: Int = time.weekday.map { ($0 + 3) % 7 } ?? 0
            offset = days * Periods.day + time.minute * 60
        }
    }

    package init(from decoder: any Decoder) throws {
        let stored = try decoder.container(keyedBy: CodingKeys.self)
        text = try stored.decode(String.self, forKey: .text)
        period = try stored.decode(Int.self, forKey: .period)
        offset = try stored.decodeIfPresent(Int.self, forKey: .offset)
        // A text from another version may not parse here. It must not make the settings of all jobs unreadable.
        expressions = Schedule(text)?.expressions ?? []
    }

    var isInterval: Bool { expressions.isEmpty }
    var hasPeriod: Bool { period != Self.century }

    /// Returns the latest scheduled run at or before `now`.
    package func last(before now: Int, zone: ZoneRules) -> Occurrence {
        guard !isInterval else { return Occurrence(turn: now - now % period, time: now - now % period) }
        let today = (now + zone.offset(now)) / Periods.day
        for distance in 0...Self.longestGap {
            let past = occurrences(on: today - distance, zone: zone).filter { $0.time <= now }
            guard var last = past.max(by: { $0.time < $1.time }) else { continue }
            // Only schedules that older agents run too are identified by their wall time, as those agents do it.
            if offset == nil { last.turn = last.time }
            return last
        }
        return Occurrence(turn: 0, time: 0)
    }

    /// Returns the Unix time of the first scheduled run after `now`.
    package func next(after now: Int, zone: ZoneRules) -> Int {
        guard !isInterval else { return now - now % period + period }
        let today = (now + zone.offset(now)) / Periods.day
        for distance in 0...Self.longestGap {
            let times: [Int] = occurrences(on: today + distance, zone: zone).map(\.time)
            if let next = times.filter({ $0 > now }).min() { return next }
        }
        return now + Self.century
    }

    private func occurrences(on day: Int, zone: ZoneRules) -> [Occurrence] {
        expressions.flatMap { $0.occurrences(on: day, zone: zone) }
    }
}
