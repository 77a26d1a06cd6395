import Planning

/// Decides when a command that has printed nothing for a while says that it is still working.
struct Silence {
    /// Progress lines come more often than this, so they are not interrupted.
    private static let longest = Duration.milliseconds(1800)

    let isTerminal: Bool
    /// The number of nested pieces of work. Outside them, silence may be what the operator expects.
    var depth = 0
    var isPrompting = false
    private var began: Duration = .zero
    private var lastNotice: Duration = .zero
    private var isDrawn = false

    init(isTerminal: Bool) { self.isTerminal = isTerminal }

    /// Records that something is about to be printed, and returns the text that erases the notice.
    mutating func end(at now: Duration) -> String {
        defer { (began, lastNotice, isDrawn) = (now, now, false) }
        return isDrawn ? "\r\u{1b}[K" : ""
    }

    /// Returns the notice if one is due. A terminal redraws one line, and a pipe gets a new line each time.
    mutating func notice(at now: Duration) -> String? {
        let pause: Duration = isDrawn ? .seconds(1) : Self.longest
        guard depth > 0, !isPrompting, now - lastNotice >= pause else { return nil }
        (lastNotice, isDrawn) = (now, isTerminal)
        let text = "\(ProgressTicker.stillWorking)\((now - began + .milliseconds(500)).components.seconds) s)"
        return isTerminal ? "\r\u{1b}[K\(text)" : "\(text)\n"
    }
}
