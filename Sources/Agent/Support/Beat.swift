import Dispatch
import Synchronization

/// All that looks every second or two does so at the same instants and by one timer: the process is woken once for all of it, and
/// that costs more than the looks themselves.
enum Beat {
    private static let start = ContinuousClock.now
    private static let alarms = Mutex<[ContinuousClock.Instant: [@Sendable () -> Void]]>([:])

    /// Waits for the next instant that is a multiple of the length away from the first; by another clock than the real one
    /// for the length.
    static func wait(_ length: Duration = .seconds(1), clock: any Clock<Duration> = ContinuousClock()) async throws {
        guard clock is ContinuousClock else { return try await clock.sleep(for: length) }
        try await wait(for: WakeSignal(), length)
    }

    /// The same, or until the signal is raised.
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
