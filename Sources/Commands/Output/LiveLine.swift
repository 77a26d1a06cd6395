import Operations
import Planning
import Synchronization

/// Shows the progress of a long operation. On a terminal it redraws one line. Otherwise it prints a line every one
/// and a half seconds.
final class LiveLine: ProgressLine {
    private struct State {
        var lastShown = ContinuousClock.now
        var isDrawn = false
    }
    private let state = Mutex(State())

    func show(_ text: @autoclosure () -> String) {
        let isDue = state.withLock { state in
            let now = ContinuousClock.now
            guard now - state.lastShown >= (Terminal.isTerminal ? .milliseconds(200) : .milliseconds(1500)) else {
                return false
            }
            state.lastShown = now
            state.isDrawn = Terminal.isTerminal
            return true
        }
        if isDue { Terminal.write(Terminal.isTerminal ? "\r\u{1b}[K\(text().visible)" : "\(text())\n") }
    }

    /// Erases the progress line from the terminal.
    func finish() {
        let wasThere = state.withLock { state in
            defer { state.isDrawn = false }
            return state.isDrawn
        }
        if wasThere { Terminal.write("\r\u{1b}[K") }
    }
}
