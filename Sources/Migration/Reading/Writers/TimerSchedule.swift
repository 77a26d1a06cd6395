import Escaping
import Estate

/// Converts the schedule of a systemd timer to that of a job.
enum TimerSchedule {
    private static let intervalKeys = ["OnUnitActiveUSec", "OnUnitInactiveUSec"]

    /// Returns nil if no job can keep the schedule.
    ///
    /// - Parameter triggers: the settings in systemd's normal form. Those that only fire once after a boot are ignored.
    static func text(of triggers: [String]) -> String? {
        let calendars = triggers.compactMap { $0.bytes(after: "OnCalendar=") }
        let intervals = triggers.filter { intervalKeys.contains($0.bytes(before: "=")) }
        if calendars.isEmpty, intervals.count == 1, let span = intervals[0].bytes(after: "=") {
            return Schedule("every " + span.replacingBytes("min", with: "m").replacingBytes(" ", with: ""))?.text
        }
        let expressions = calendars.compactMap(cronExpression)
        guard intervals.isEmpty, expressions.count == calendars.count else { return nil }
        return Schedule(expressions.sorted().joined(separator: "; "))?.text
    }

    /// Converts an event such as `Mon..Fri *-*-* 08:00/15:00`. The seconds are dropped.
    private static func cronExpression(_ event: String) -> String? {
        var words = event.splitBytes(at: " ")
        let weekdays = words.first?.first?.isLetter == true ? words.removeFirst().lowercased() : "*"
        // A third word is a time zone.
        guard words.count == 2 else { return nil }
        let date = words[0].splitBytes(at: "-")
        let time = words[1].splitBytes(at: ":")
        guard date.count == 3, time.count == 3, date[0] == "*", Int(time[2]) != nil else { return nil }
        // systemd requires both the day and the weekday to match, but cron only one of them.
        guard date[2] == "*" || weekdays == "*" else { return nil }
        return [time[1], time[0], date[2], date[1], weekdays].joined(separator: " ").replacingBytes("..", with: "-")
    }
}
