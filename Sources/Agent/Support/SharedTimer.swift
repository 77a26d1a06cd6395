import Dispatch
import Synchronization

/// A shared timer that aligns all periodic checks, so that the process wakes once for all of them. A wake-up costs more
/// than the checks themselves.
enum SharedTimer {
    private static let start = ContinuousClock.now
    private static let alarms = Mutex<[ContinuousClock.Instant: [@Sendable () -> Void]]>([:])

    /// Waits for the next tick, which is a multiple of `length` after the timer's start. With a test clock, it simply
    /// sleeps for `length`.
    static func wait(_ length: Duration = .seconds(1), clock: any Clock<Duration> = ContinuousClock()) async throws {
        guard clock is ContinuousClock else { return try await clock.sleep(for: length) }
        try await wait(for: WakeSignal(), length)
    }

    /// Waits for the next tick or for the signal, whichever comes first.
    static func wait(for signal: WakeSignal, _ length: Duration = .seconds(1)) async throws {
        let due = next(length, after: .now)
        await signal.raised { alarm in
            let isFirst = alarms.withLock { alarms in
                defer { alarms[due, default: []].append(alarm) }
                return alarms[due] == nil
            }
            guard isFirst else { return }
            DispatchQueue.global().asyncAfter(deadline: .now() + (due - .now) / .seconds(1) + 0.001) {
                for alarm in alarms.withLock({ $0.removeValue(forKey: due) }) ?? [] { alarm() }
            }
        }
        try Task.checkCancellation()
    }

    static func next(_ length: Duration, after now: ContinuousClock.Instant) -> ContinuousClock.Instant {
        start + length * (Int(((now - start) / length).rounded(.down)) + 1)
    }
}
