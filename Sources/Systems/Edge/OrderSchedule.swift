/// Spaces out the attempts to order each certificate, because certificate authorities limit failed validations.
package struct OrderSchedule: Sendable {
    private struct Attempt {
        var end: Duration
        var pause: Duration
    }

    private var attempts: [String: Attempt] = [:]

    package init() {}

    /// Returns the name to order next. Names take turns, so a failing one cannot block the others.
    ///
    /// - Parameter now: a monotonic time.
    package mutating func next(due: [String], now: Duration) -> String? {
        attempts = attempts.filter { due.contains($0.key) }
        if let untried = due.first(where: { attempts[$0] == nil }) { return untried }
        let ready: [String: Attempt] = attempts.filter { now - $0.value.end >= $0.value.pause }
        return ready.min { $0.value.end < $1.value.end }?.key
    }

    /// Records an attempt. A successful one counts too, in case its name remains due.
    package mutating func finished(_ name: String, now: Duration) {
        let previous: Duration = attempts[name]?.pause ?? .seconds(60)
        attempts[name] = Attempt(end: now, pause: min(previous * 2, .seconds(3600)))
    }
}
