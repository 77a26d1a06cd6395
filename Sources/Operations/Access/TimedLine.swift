import Synchronization
import Timeouts

/// A progress line that starts with the elapsed seconds, so that it keeps moving while a step has nothing to report.
final class TimedLine: ProgressLine {
    private let line: any ProgressLine
    private let start = TaskClock.now
    private let current: Mutex<String?>

    fileprivate init(_ text: String, on line: any ProgressLine) {
        self.line = line
        current = Mutex(text)
    }

    /// Sets the text. It is drawn with the next tick.
    func show(_ text: @autoclosure () -> String) {
        let new: String = text()
        current.withLock { $0 = new }
    }

    /// Erases the line until it gets another text.
    func finish() {
        current.withLock { text in
            text = nil
            line.finish()
        }
    }

    fileprivate func tick() async {
        while (try? await TaskClock.sleep(for: .milliseconds(500))) != nil {
            let seconds: Int64 = start.duration(to: TaskClock.now).components.seconds
            current.withLock { text in
                if let shown: String = text { line.show("\(seconds) s: \(shown)") }
            }
        }
    }
}

extension Workflow {
    /// Shows a ``TimedLine`` while `body` runs, unless that ends within half a second.
    func showingProgress<Value: Sendable>(
        _ text: String,
        _ body: (TimedLine) async throws -> Value
    ) async throws -> Value {
        let line = TimedLine(text, on: dialogue.makeProgressLine())
        defer { line.finish() }
        return try await withThrowingTaskGroup(of: Void.self, returning: Value.self) { group in
            group.addTask { await line.tick() }
            defer { group.cancelAll() }
            return try await body(line)
        }
    }
}
