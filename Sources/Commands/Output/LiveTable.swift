import Synchronization

/// Text on a terminal's standard output that is redrawn in its own place.
final class LiveTable: Sendable {
    private let drawn = Mutex(0)

    static var isPossible: Bool { StandardOutput.isTerminal }

    /// - Parameter lines: what does not fit is cut, since a line that wraps would not be found again.
    func show(_ lines: [String]) {
        let size = StandardOutput.size
        let lines = lines.prefix(size.rows - 1).map { String($0.prefix(size.columns)) }
        let text = drawn.withLock { drawn in
            defer { drawn = lines.count }
            return (drawn > 0 ? "\u{1b}[\(drawn)A\u{1b}[J" : "") + lines.map { "\($0)\n" }.joined()
        }
        StandardOutput.write(text)
    }
}
