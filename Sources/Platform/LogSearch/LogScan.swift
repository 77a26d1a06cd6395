import Escaping
package import Planning
package import Systems

/// The result of searching the newest lines of one container's log.
package struct LogScan: Sendable {
    /// The exit status with which `timeout` reports that it has stopped the search.
    package static let timeoutStatus: Int32 = 124
    /// Docker's messages for a container that was just removed, or that keeps no log.
    private static let absentLog = ["No such container", "marked for removal", "does not support reading"]

    package private(set) var matches: [LogEntry] = []
    package private(set) var problem: String?
    private var linesRead = 0
    private var hasReachedStart = false

    package init(_ result: CommandResult, source: String, host: String) {
        var messages: [String] = []
        for (stream, output) in [("stdout", result.output), ("stderr", result.errors)] {
            for line in output.splitBytes(at: "\n") {
                let head = String(line.bytes(before: " ").dropFirst())
                let rest: String = line.bytes(after: " ") ?? ""
                if line.hasBytePrefix("=") {
                    matches.append(LogEntry(source: source, host: host, stream: stream, time: head, text: rest))
                } else if line.hasBytePrefix("#") {
                    linesRead += Int(head) ?? 0
                    if rest != "0" { hasReachedStart = true }
                } else {
                    messages.append(line.trimmingBytePrefix(" "))
                }
            }
        }
        let message: String = messages.first ?? "the search ended with status \(result.status)"
        guard !result.succeeded, !Self.absentLog.contains(where: { message.containsBytes($0) }) else { return }
        problem = result.status == Self.timeoutStatus ? "the time limit was reached" : message
    }

    /// Whether lines before the last `depth` could change the result. The count of long lines is only an estimate.
    package func needsOlderLines(depth: Int, limit: Int) -> Bool {
        linesRead >= depth / 2 && !hasReachedStart && matches.count <= limit
    }
}
