import Escaping

/// Parses a job's `at`, which is one schedule or a list.
enum ScheduleReader {
    static let zoneRemedy =
        "set one time zone for all jobs at the top of the file, such as `timezone: Europe/Stockholm`"
    private static let examples =
        "`daily 03:00`, `weekdays 07:00, 19:00`, `sunday 03:00`, `monthly 1 03:00`, `every 15m` or `\"0 3 * * *\"`"

    static func read(_ cursor: Cursor) -> Schedule? {
        guard case .list = cursor.node.content else { return one(cursor) }
        guard let items = cursor.list(examples) else { return nil }
        let schedules = items.compactMap(one)
        guard schedules.count == items.count else { return nil }
        guard var text = schedules.first?.text else {
            cursor.fault("the list of schedules is empty", "use \(examples)")
            return nil
        }
        for (previous, schedule) in zip(schedules, schedules.dropFirst()) {
            // In `[sunday 03:00, 15:00]`, the second time is on Sunday too.
            let sharesDays = previous.text.containsBytes(":") && UpgradeWindow("daily \(schedule.text)") != nil
            text += (sharesDays ? ", " : "; ") + schedule.text
        }
        guard let schedule = Schedule(text) else {
            cursor.fault("an interval cannot be part of a list", "use cron's fields, such as `\"*/15 * * * *\"`")
            return nil
        }
        return schedule
    }

    private static func one(_ cursor: Cursor) -> Schedule? {
        guard let text = cursor.text(examples) else { return nil }
        do { return try Schedule(parsing: text) } catch {
            guard !text.splitBytes(at: " ").contains(where: isZone) else {
                cursor.fault("a schedule cannot have its own time zone", zoneRemedy)
                return nil
            }
            var problem = "`\(text)` is not a valid schedule"
            if let detail = (error as? ScheduleError)?.detail { problem += ": \(detail)" }
            cursor.fault(problem, "use \(examples)")
            return nil
        }
    }

    private static func isZone(_ word: String) -> Bool {
        let hasCity = word.bytes(after: "/")?.first?.isLetter ?? false
        return hasCity || word.hasByteSuffix("UTC") || ["GMT", "CET", "CEST", "EST", "PST"].contains(word)
    }
}
