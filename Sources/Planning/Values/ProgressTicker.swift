import Synchronization

/// Repeats the latest progress of some work, with the time since its start. Programs such as `tar` and `rsync` report
/// nothing while they wait for a disk, and the operator could not tell that from a hang.
package final class ProgressTicker: Sendable {
    /// The start of the progress messages of a plan's step that copies files. A terminal shows only the latest.
    package static let copying = "copying files: "
    /// The time between two messages that may each become a line of a log.
    package static let lineInterval = Duration.milliseconds(1500)

    private let latest: Mutex<String>

    private init(_ text: String) { latest = Mutex(text) }

    /// Runs `body`, and calls `show` after each interval until it ends.
    ///
    /// - Parameter first: the text to show until `body` sets another.
    package static func run<Value: Sendable>(
        _ first: String,
        every interval: Duration,
        show: @escaping Reporter,
        _ body: (ProgressTicker) async throws -> Value
    ) async throws -> Value {
        let ticker = ProgressTicker(first)
        return try await withThrowingTaskGroup(of: Void.self, returning: Value.self) { group in
            group.addTask { await ticker.tick(every: interval, show: show) }
            defer { group.cancelAll() }
            return try await body(ticker)
        }
    }

    package func set(_ text: String) { latest.withLock { $0 = text } }

    private func tick(every interval: Duration, show: Reporter) async {
        let start = ContinuousClock.now
        while (try? await Task.sleep(for: interval)) != nil {
            let elapsed: Duration = ContinuousClock.now - start
            let text: String = latest.withLock { $0 }
            await show("\(text) (\(elapsed.components.seconds) s)")
        }
    }
}
