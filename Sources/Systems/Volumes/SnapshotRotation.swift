package import Estate
package import FoundationEssentials

/// Decides when a volume's next scheduled snapshot is due and which have expired. It never removes other snapshots.
package enum SnapshotRotation {
    package struct Work: Sendable, Equatable {
        package var make: String?
        package var remove: [String] = []
    }

    static let prefix = "scheduled-"

    /// Returns a snapshot name such as `scheduled-2026-11-23T08-40-00Z`.
    package static func name(at time: Date) -> String { prefix + stamp(time) }

    package static func stamp(_ time: Date) -> String {
        time.ISO8601Format().map { $0 == ":" ? "-" : String($0) }.joined()
    }

    /// Returns the time in a name that starts with the prefix and a stamp.
    package static func time(of name: String, after prefix: String = "scheduled-") -> Date? {
        guard name.hasPrefix(prefix) else { return nil }
        let digits = name.dropFirst(prefix.count).prefix(stamp(Date(timeIntervalSince1970: 0)).count)
        guard let split = digits.firstIndex(of: "T") else { return nil }
        let text = digits[..<split] + digits[split...].map { $0 == "-" ? ":" : String($0) }.joined()
        return try? Date(String(text), strategy: .iso8601)
    }

    /// Returns the snapshots to create and remove, given all existing ones, including manual snapshots.
    package static func work(existing: [String], schedule: SnapshotSchedule, now: Date) -> Work {
        // A snapshot dated in the future counts as the oldest, so that a clock error cannot stall the schedule.
        let own = existing.compactMap { name in
            time(of: name).flatMap {
                name == Self.name(at: $0) ? (name: name, time: $0 > now ? .distantPast : $0) : nil
            }
        }.sorted { ($0.time, $0.name) < ($1.time, $1.name) }
        let isDue = own.last.map { now.timeIntervalSince($0.time) >= Double(schedule.every) } ?? true
        let made = isDue ? name(at: now) : nil
        let count = own.count + (made == nil ? 0 : 1)
        return Work(make: made, remove: own.prefix(max(0, count - max(1, schedule.keep))).map(\.name))
    }
}
