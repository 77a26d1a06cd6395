import Glibc
import Operations
import Planning

/// Draws a ``ProgressBoard`` on standard error.
actor ProgressView {
    private let time = Stopwatch()
    private var board: ProgressBoard
    /// The number of live lines above the cursor.
    private var drawn = 0
    private var hasSeenInterrupt = false

    init(hosts: [String]) { board = ProgressBoard(hosts: hosts, isTerminal: Terminal.isTerminal) }

    func show(_ progress: Progress) {
        let line = board.record(progress, at: time.now())
        draw(adding: line.map { [$0] } ?? [], live: liveLines)
    }

    /// Updates the elapsed times every second, until the task is cancelled.
    func tick() async {
        guard Terminal.isTerminal else { return }
        while !Task.isCancelled {
            draw(adding: [], live: liveLines)
            do { try await time.sleep(.seconds(1)) } catch { break }
        }
    }

    func finish() { draw(adding: board.summary, live: []) }

    private var liveLines: [String] {
        board.liveLines(at: time.now(), size: StandardOutput.terminalSize(of: STDERR_FILENO))
    }

    private func draw(adding lines: [String], live: [String]) {
        if Interrupts.hasArrived, !hasSeenInterrupt {
            // The response to Ctrl-C was printed below the live lines, and erasing them would erase it too.
            hasSeenInterrupt = true
            drawn = 0
        }
        var text = drawn > 0 ? "\u{1b}[\(drawn)A\u{1b}[J" : ""
        for line in lines { text += (Terminal.isTerminal ? Terminal.sanitized(line) : line) + "\n" }
        for line in live { text += line + "\n" }
        drawn = live.count
        if !text.isEmpty { Terminal.write(text) }
    }
}
