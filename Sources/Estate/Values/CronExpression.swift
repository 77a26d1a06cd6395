import Escaping

/// The reason why a text is not a schedule.
struct ScheduleError: Error {
    /// Explains the mistake. It is nil if the text does not resemble any supported form of schedule.
    var detail: String?
}

/// Cron's five fields, with the meaning that they have in Debian's cron.
struct CronExpression: Sendable, Equatable {
    private let minutes: Set<Int>
    private let hours: Set<Int>
    private let days: Set<Int>
    private let months: Set<Int>
    private let weekdays: Set<Int>
    /// If neither the day of the month nor the weekday starts with `*`, a day has to match only one of them.
    private let matchesEitherDay: Bool

    /// The lengths of the months in a leap year.
    private static let monthLengths = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]

    init(_ fields: [String]) throws {
        guard fields.count == 5 else {
            throw ScheduleError(detail: "cron has five fields: minute, hour, day of the month, month and weekday")
        }
        minutes = try CronField.minute.values(fields[0])
        hours = try CronField.hour.values(fields[1])
        days = try CronField.day.values(fields[2])
        months = try CronField.month.values(fields[3])
        let named = try CronField.weekday.values(fields[4])
        weekdays = Set(named.map { $0 % 7 })
        matchesEitherDay = !fields[2].hasBytePrefix("*") && !fields[4].hasBytePrefix("*")
        let firstDay = days.min() ?? 1
        let hasDate = months.contains { firstDay <= Self.monthLengths[$0 - 1] }
        guard matchesEitherDay || hasDate else { throw ScheduleError(detail: "this date does not exist") }
    }

    /// Returns the runs on a local day, which is counted from 1970, in any order.
    ///
    /// When the clocks change, a job that runs in every hour keeps its rhythm. Any other job runs once for each time.
    func occurrences(on day: Int, zone: ZoneRules) -> [Schedule.Occurrence] {
        guard matches(day) else { return [] }
        let midnight = day * Periods.day
        let change = zone.change(near: midnight)
        var all: [Schedule.Occurrence] = []
        for hour in hours {
            for minute in minutes {
                let wall: Int = midnight + hour * 3600 + minute * 60
                let times = hours.count == 24 ? change.times(showing: wall) : [change.firstTime(reaching: wall)]
                for time in times { all.append(Schedule.Occurrence(turn: wall, time: time)) }
            }
        }
        return all
    }

    private func matches(_ day: Int) -> Bool {
        // Count from 1 January 1968. Every fourth year from then is a leap year, until 2100.
        var rest = (day + 731) % 1461
        let isLeapYear = rest < 366
        if !isLeapYear { rest = (rest - 366) % 365 }
        // Step over 29 February in the other years.
        if !isLeapYear, rest >= 59 { rest += 1 }
        var month = 1
        while rest >= Self.monthLengths[month - 1] {
            rest -= Self.monthLengths[month - 1]
            month += 1
        }
        guard months.contains(month) else { return false }
        let isDay = days.contains(rest + 1)
        // 1 January 1970 was a Thursday.
        let isWeekday = weekdays.contains((day + 4) % 7)
        return matchesEitherDay ? isDay || isWeekday : isDay && isWeekday
    }
}

/// One of cron's five fields.
private struct CronField {
    let title: String
    let range: ClosedRange<Int>
    var names: [String] = []

    static let minute = CronField(title: "minute", range: 0...59)
    static let hour = CronField(title: "hour", range: 0...23)
    static let day = CronField(title: "day of the month", range: 1...31)
    static let weekday = CronField(title: "weekday", range: 0...7, names: UpgradeWindow.days)
    static let month = CronField(
        title: "month",
        range: 1...12,
        names: [
            "january", "february", "march", "april", "may", "june", "july", "august", "september", "october",
            "november", "december",
        ]
    )

    /// Parses a list of values, ranges and steps, such as `5,20-40/10`.
    func values(_ text: String) throws -> Set<Int> {
        var all: Set<Int> = []
        for item in text.splitBytes(at: ",", keepingEmpty: true) {
            let step = Int(item.bytes(after: "/") ?? "1") ?? 0
            guard step >= 1, step <= range.count else {
                throw ScheduleError(detail: "the step in `\(item)` must be from 1 to \(range.count)")
            }
            let limits = try span(item.bytes(before: "/"), hasStep: item.containsBytes("/"))
            all.formUnion(stride(from: limits.lowerBound, through: limits.upperBound, by: step))
        }
        return all
    }

    private func span(_ text: String, hasStep: Bool) throws -> ClosedRange<Int> {
        guard text != "*" else { return range }
        let first = try value(text.bytes(before: "-"))
        guard let end = text.bytes(after: "-") else { return first...(hasStep ? range.upperBound : first) }
        var last = try value(end)
        let endsOnSunday = range == Self.weekday.range && last == 0 && first > 0
        if endsOnSunday { last = 7 }
        guard first <= last else { throw ScheduleError(detail: "the range `\(text)` runs backwards") }
        return first...last
    }

    private func value(_ text: String) throws -> Int {
        if let number = Int(text), range.contains(number) { return number }
        guard text.utf8.count >= 3, let index = names.firstIndex(where: { $0.hasBytePrefix(text) }) else {
            let allowed = "\(range.lowerBound) to \(range.upperBound)" + (names.isEmpty ? "" : ", or a name")
            throw ScheduleError(detail: "`\(text)` is not a valid \(title) (\(allowed))")
        }
        return range.lowerBound + index
    }
}
