import Timeouts

/// The time that passes, and a way to let it pass; another one in tests.
package struct Stopwatch: Sendable {
    package var now: @Sendable () -> Duration
    package var sleep: @Sendable (Duration) async throws -> Void

    package init() {
        let start = ContinuousClock.now
        now = { ContinuousClock.now - start }
        sleep = { try await ContinuousClock().sleep(for: $0) }
    }

    package init(now: @escaping @Sendable () -> Duration, sleep: @escaping @Sendable (Duration) async throws -> Void) {
        self.now = now
        self.sleep = sleep
    }
}

/// What one look at something shows that is waited for.
package enum PollResult<Value> {
    case done(Value)
    /// For what, in words; nil where there is nothing new to tell. What gets on has all the time again.
    case waiting(String?, isMoving: Bool = false)
    /// Something was done: the next look follows at once, and has all the time again.
    case again
}

extension Stopwatch {
    /// Looks again and again, at least once, and tells each new reason for waiting once.
    ///
    /// - Parameters:
    ///   - look: may throw, which ends it.
    ///   - late: what comes of it once the time is over, by what was waited for last.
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
