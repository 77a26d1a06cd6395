import Timeouts

/// Measures the time since its creation, and sleeps. It follows ``TaskClock`` by default.
package struct Stopwatch: Sendable {
    package var now: @Sendable () -> Duration
    package var sleep: @Sendable (Duration) async throws -> Void

    package init() {
        let start = TaskClock.now
        now = { TaskClock.now - start }
        sleep = { try await TaskClock.sleep(for: $0) }
    }

    package init(now: @escaping @Sendable () -> Duration, sleep: @escaping @Sendable (Duration) async throws -> Void) {
        self.now = now
        self.sleep = sleep
    }
}

/// The result of one check in a polling loop.
package enum PollResult<Value> {
    case done(Value)
    /// Keep waiting. The text names what is awaited, or is nil if there is nothing new to report. `isMoving` resets the
    /// timeout.
    case waiting(String?, isMoving: Bool = false)
    /// An action was performed, so check again immediately and reset the timeout.
    case again
}

extension Stopwatch {
    /// Returns a stopwatch whose pauses are at most a tenth of the time since this call, but not below 0.1 s. Polling
    /// with it notices the end of short work soon, and does not disturb long work.
    package func startingFast() -> Stopwatch {
        let base: Stopwatch = self
        let start: Duration = base.now()
        return Stopwatch(now: base.now) { (longest: Duration) in
            let tenth: Duration = (base.now() - start) / 10
            try await base.sleep(min(longest, max(Duration.milliseconds(100), tenth)))
        }
    }

    /// Repeats a check until it is done or times out. It checks at least once, and reports each new reason for waiting.
    ///
    /// - Parameters:
    ///   - look: the check. An error from it ends the polling.
    ///   - late: called on timeout with the last reason for waiting. It returns the result or throws.
    package func poll<Value>(
        within timeout: Duration,
        every pause: Duration,
        telling report: (String) async -> Void = { _ in },
        until look: () async throws -> PollResult<Value>,
        late: (String) async throws -> Value
    ) async throws -> Value {
        let timeout = TimeoutFactor.stretch(timeout)
        var end = now() + timeout
        var told = ""
        repeat {
            switch try await look() {
            case .done(let value): return value
            case .again:
                end = now() + timeout
                told = ""
            case .waiting(let what, let isMoving):
                if let what, what != told {
                    await report(what)
                    told = what
                }
                if isMoving { end = now() + timeout }
                try await sleep(pause)
            }
        } while now() < end
        return try await late(told)
    }
}
