/// A daily or weekly four-hour window in which hosts may upgrade their packages automatically.
package struct UpgradeWindow: Sendable, Equatable, Codable {
    /// The day of the week, where 0 is Sunday, or nil for every day.
    package var weekday: Int?
    /// The start of the window in minutes since midnight, in the estate's time zone.
    package var minute: Int

    /// The length of the window in minutes. An upgrade that has not started by its end waits for the next window.
    private static let length = 4 * 60
    private static let day = 24 * 60
    static let days = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"]

    package init(weekday: Int?, minute: Int) {
        self.weekday = weekday
        self.minute = minute
    }

    /// Parses a start time such as `sunday 03:00` or `daily 3:00`.
    package init?(_ text: String) {
        let words = text.split(separator: " ").map(String.init)
        let time = (words.last ?? "").split(separator: ":").map(String.init)
        guard words.count == 2, time.count == 2, time[0].count <= 2, time[1].count == 2, let hour = Int(time[0]),
            let minute = Int(time[1]), (0..<24).contains(hour), (0..<60).contains(minute)
        else { return nil }
        let weekday = Self.days.firstIndex(of: words[0])
        guard weekday != nil || words[0] == "daily" else { return nil }
        self.init(weekday: weekday, minute: hour * 60 + minute)
    }

    package func isOpen(weekday today: Int, minute now: Int) -> Bool {
        let period = weekday == nil ? Self.day : 7 * Self.day
        let begin = (weekday ?? 0) * Self.day + minute
        let current = (weekday == nil ? 0 : today) * Self.day + now
        return (current - begin + period) % period < Self.length
    }
}
