package import Planning
import Synchronization
import Timeouts

/// Runs `body`, and throws the error from `onExpiry` after `seconds`, even if `body` cannot be cancelled.
///
/// For example, a child process that is blocked on a lost file system ignores signals. Such work is left to end by
/// itself.
///
/// `grace` is the time that `body` gets to stop after cancellation. `isExtended` is called at each deadline, and
/// returns true to allow another `seconds`.
package func withHardDeadline<Value: Sendable>(
    seconds: Double,
    grace: Duration = .seconds(3),
    _ body: @escaping @Sendable () async throws -> Value,
    onExpiry: @escaping @Sendable () -> Failure,
    isExtended: @escaping @Sendable () async -> Bool = { false }
) async throws -> Value {
    let outcome = DeadlineOutcome<Value>()
    let work = Task { try await body() }
    let timer = Task {
        repeat { try await TaskClock.awaitTimeout(.seconds(seconds)) } while await isExtended()
        outcome.overrule(onExpiry())
        work.cancel()
        try await TaskClock.awaitTimeout(grace)
        outcome.complete(.failure(onExpiry()))
    }
    defer { timer.cancel() }
    return try await withTaskCancellationHandler {
        try await withCheckedThrowingContinuation { continuation in
            outcome.setContinuation(continuation)
            Task { outcome.complete(await work.result) }
        }
    } onCancel: {
        work.cancel()
        Task {
            try? await TaskClock.awaitTimeout(grace)
            outcome.complete(.failure(CancellationError()))
        }
    }
}

/// Resumes a continuation with the first result that arrives, and ignores later results.
final class DeadlineOutcome<Value: Sendable>: Sendable {
    private struct State {
        var continuation: CheckedContinuation<Value, any Error>?
        var failure: Failure?
        /// The first result, which may arrive before the continuation does.
        var result: Result<Value, any Error>?
    }

    private let state = Mutex(State())

    func setContinuation(_ continuation: CheckedContinuation<Value, any Error>) {
        state.withLock { $0.continuation = continuation }
        deliver()
    }

    /// Records a timeout, which replaces any result that arrives afterwards.
    func overrule(_ failure: Failure) { state.withLock { $0.failure = failure } }

    func complete(_ result: Result<Value, any Error>) {
        state.withLock { state in
            guard state.result == nil else { return }
            state.result = state.failure.map { .failure($0) } ?? result
        }
        deliver()
    }

    private func deliver() {
        let (continuation, result) = state.withLock { state in
            defer { if state.result != nil { state.continuation = nil } }
            return (state.continuation, state.result)
        }
        if let result { continuation?.resume(with: result) }
    }
}
