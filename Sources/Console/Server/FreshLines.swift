import Systems

/// Lines of a log on their way to a browser. When a program says more than anybody can read, the newest are kept.
struct FreshLines {
    /// At first as many as a page holds: the last ones of each task come at once.
    private var most = 3000
    private var lines: [LogEntry] = []
    private var leftOut = 0

    mutating func add(_ line: LogEntry) {
        lines.append(line)
        guard lines.count > most else { return }
        leftOut += most / 2
        lines.removeFirst(most / 2)
    }

    /// Those since the last time, and how many were left out before them.
    mutating func take() -> [LogEntry] {
        defer {
            lines = []
            leftOut = 0
            most = 500
        }
        let note = LogEntry(source: "", host: "", stream: "", time: "", text: "… \(leftOut) lines left out")
        return (leftOut > 0 ? [note] : []) + lines
    }
}
