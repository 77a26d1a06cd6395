import Escaping
import Estate
import Planning
import Synchronization

/// Turns the output of an upload or download into a progress line, messages and a total.
final class FileTransferReport: Sendable {
    struct Outcome: Sendable {
        /// The number and size of the files, once all are in place.
        var total: String?
        var hasChanged = false
        var messages: [String] = []
        var omitted = 0
    }

    /// The bytes in one of the records that tar counts.
    private static let recordSize = 10_240
    private static let mostMessages = 20
    private let state = Mutex(Outcome())
    private let line: any ProgressLine

    init(line: any ProgressLine) { self.line = line }

    func read(_ text: String) {
        let words = text.splitBytes(at: " ")
        if let count = text.bytes(after: "trivet-records "), let records = UInt32(count) {
            line.show("copying: \(ByteCount.text(Int(records) * Self.recordSize))")
        } else if words.count == 3, words[0] == "trivet-copied", let files = Int(words[1]), let bytes = Int(words[2]) {
            let total = "\(files) \(files == 1 ? "file" : "files"), \(ByteCount.text(bytes))"
            state.withLock { $0.total = total }
        } else if text == "trivet-changed" {
            state.withLock { $0.hasChanged = true }
        } else {
            state.withLock { outcome in
                outcome.messages.append(text.visible)
                guard outcome.messages.count > Self.mostMessages else { return }
                outcome.messages.removeFirst()
                outcome.omitted += 1
            }
        }
    }

    func finish() -> Outcome {
        line.finish()
        var outcome = state.withLock { $0 }
        if outcome.omitted > 0 { outcome.messages.insert("\(outcome.omitted) earlier messages are not shown", at: 0) }
        return outcome
    }
}
