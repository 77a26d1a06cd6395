import Synchronization

/// Redraws a block of text in place on the terminal's standard output.
final class LiveTable: Sendable {
    private let drawn = Mutex(0)

    static var isPossible: Bool { StandardOutput.isTerminal }

    /// Replaces the previous text. Lines are truncated to the terminal's size, because wrapped lines could not be
    /// erased.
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
