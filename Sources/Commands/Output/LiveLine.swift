import Operations
import Planning
import Synchronization

/// How far long work is, for people: on a terminal one line that is redrawn, else a line every ten seconds.
final class LiveLine: ProgressLine {
    private struct State {
        var said = ContinuousClock.now
        var isThere = false
    }
    private let state = Mutex(State())

    func show(_ text: @autoclosure () -> String) {
        let isDue = state.withLock { state in
            let now = ContinuousClock.now
            guard now - state.said >= (Terminal.isTerminal ? .milliseconds(200) : .seconds(10)) else { return false }
            state.said = now
            state.isThere = Terminal.isTerminal
            return true
        }
        if isDue { Terminal.write(Terminal.isTerminal ? "\r\u{1b}[K\(text().visible)" : "\(text())\n") }
    }

    /// The line of a terminal goes.
    func finish() {
        let wasThere = state.withLock { state in
            defer { state.isThere = false }
            return state.isThere
        }
        if wasThere { Terminal.write("\r\u{1b}[K") }
    }
}
