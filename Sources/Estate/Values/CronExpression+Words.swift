import Escaping

extension CronExpression {
    private static let shorthands: [String: String] = [
        "hourly": "0 * * * *", "daily": "0 0 * * *", "midnight": "0 0 * * *", "weekly": "0 0 * * 0",
        "monthly": "0 0 1 * *", "yearly": "0 0 1 1 *", "annually": "0 0 1 1 *",
    ]
    private static let dayGroups: [String: String] = [
        "daily": "*", "weekly": "0", "weekdays": "1-5", "weekends": "6,0",
    ]

    /// Parses cron's syntax, or days and times such as `weekdays 7:00, 19:30`. The text must be in lower case.
    static func parse(_ text: String) throws -> [CronExpression] {
        let fields = text.splitBytes(atAnyOf: " \t\n")
        guard let first = fields.first, let start = first.utf8.first, first != "every" else { throw ScheduleError() }
        if fields.count == 1, let long = shorthands[first.trimmingBytePrefix("@")] { return try parse(long) }
        if text.containsBytes(":") { return try parse(words: text.splitBytes(atAnyOf: " \t\n,")) }
        guard Names.isDigit(start) || first.hasBytePrefix("*") else { throw ScheduleError() }
        return [try CronExpression(fields)]
    }

    private static func parse(words: [String]) throws -> [CronExpression] {
        let days: [String] = Array(words.prefix(while: { !$0.containsBytes(":") }))
        var date = ["*", "*", "*"]
        if days.first == "monthly" {
            date[0] = days.count == 1 ? "1" : days.dropFirst().joined(separator: ",")
        } else if let first = days.first {
            // A number alone could mean a weekday or a day of the month.
            guard Int(first) == nil else { throw ScheduleError() }
            let named: [String] = days.count > 1 && first == "weekly" ? Array(days.dropFirst()) : days
            date[2] = named.map { dayGroups[$0] ?? $0 }.joined(separator: ",")
        }
        var all: [CronExpression] = []
        for word in words.dropFirst(days.count) {
            guard let minute = UpgradeWindow("daily \(word)")?.minute else {
                throw ScheduleError(detail: "`\(word)` is not a time from 00:00 to 23:59")
            }
            let time: [String] = [String(minute % 60), String(minute / 60)]
            all.append(try CronExpression(time + date))
        }
        return all
    }
}
