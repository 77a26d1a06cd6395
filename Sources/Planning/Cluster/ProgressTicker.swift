import Synchronization

/// Repeats the latest progress of some work, with the time since its start. Programs such as `tar` and `rsync` report
/// nothing while they wait for a disk, and the operator could not tell that from a hang.
package final class ProgressTicker: Sendable {
    /// The start of the progress messages of a plan's step that copies files. A terminal shows only the latest.
    package static let copying = "copying files: "
    /// The start of the line that a command prints when it has had nothing else to show for a while.
    package static let stillWorking = "still working ("
    /// The time between two messages that may each become a line of a log.
    package static let lineInterval = Duration.milliseconds(1500)

    private enum Content: Sendable {
        case paused
        case text(String)
        case source(@Sendable () -> String)
    }

    private let content: Mutex<Content>
    private let erase: @Sendable () -> Void

    private init(_ text: String, erase: @escaping @Sendable () -> Void) {
        content = Mutex(Content.text(text))
        self.erase = erase
    }

    /// Runs `body`, and calls `show` after each interval until it ends.
    ///
    /// - Parameters:
    ///   - first: the text to show until `body` sets another.
    ///   - erase: removes the shown text for ``pause()``.
    package static func run<Value: Sendable>(
        _ first: String,
        every interval: Duration,
        show: @escaping Reporter,
        erase: @escaping @Sendable () -> Void,
        _ body: (ProgressTicker) async throws -> Value
    ) async throws -> Value {
        let ticker = ProgressTicker(first, erase: erase)
        return try await withThrowingTaskGroup(of: Void.self, returning: Value.self) { group in
            group.addTask { await ticker.tick(every: interval, show: show) }
            defer { group.cancelAll() }
            return try await body(ticker)
        }
    }

    package func set(_ text: String) { content.withLock { $0 = .text(text) } }

    /// Asks `source` for the text of each tick. That text must show the passing time itself.
    package func follow(_ source: @escaping @Sendable () -> String) { content.withLock { $0 = .source(source) } }

    /// Shows nothing until the next text is set, so that a message can be printed.
    package func pause() {
        content.withLock { $0 = .paused }
        erase()
    }

    private func tick(every interval: Duration, show: Reporter) async {
        let start = ContinuousClock.now
        while (try? await Task.sleep(for: interval)) != nil {
            let elapsed: Duration = ContinuousClock.now - start
            let current: Content = content.withLock { $0 }
            switch current {
            case .paused: break
            case .text(let text): await show("\(text) (\(elapsed.components.seconds) s)")
            case .source(let source): await show(source())
            }
        }
    }
}
