import Estate
import Hosts
import Planning
import Synchronization
import Systems

/// Turns the output of an upload or download into progress, messages and a total.
final class FileTransferReport: Sendable {
    struct Outcome: Sendable {
        /// The number and size of the files, once all have been checked.
        var total: String?
        var hasChanged = false
        var messages: [String] = []
        var omitted = 0
    }

    private static let mostMessages = 20
    private let state = Mutex(Outcome())

    /// Takes a line of output, and returns the progress that it reports.
    func read(_ text: String) -> String? {
        if let message = HostJobMessage<ReceivedFiles>(line: text) { return progress(in: message) }
        if let bytes = TarRecords.bytes(in: text) { return "copying: \(ByteCount.text(bytes))" }
        if text == "trivet-changed" { state.withLock { $0.hasChanged = true } } else { note(text) }
        return nil
    }

    private func progress(in message: HostJobMessage<ReceivedFiles>) -> String? {
        if case .event(let event) = message {
            switch event {
            case .prepared(let files): return "writing to the disk: \(Self.text(files: files))"
            case .moved(let entries): return "moving into place: \(Self.text(files: entries))"
            case .leftOut(let text): note(text)
            }
        } else if case .finished(let reply) = message {
            let total = "\(Self.text(files: reply.files)), \(ByteCount.text(max(0, reply.bytes)))"
            state.withLock { $0.total = total }
        } else if case .failed(let failure) = message {
            let words: String = failure.words.map { ": \($0)" } ?? ""
            note(failure.what + words)
        }
        return nil
    }

    private static func text(files: Int) -> String { "\(files) \(files == 1 ? "file" : "files")" }

    private func note(_ text: String) {
        state.withLock { outcome in
            outcome.messages.append(text.visible)
            guard outcome.messages.count > Self.mostMessages else { return }
            outcome.messages.removeFirst()
            outcome.omitted += 1
        }
    }

    func finish() -> Outcome {
        var outcome = state.withLock { $0 }
        if outcome.omitted > 0 { outcome.messages.insert("\(outcome.omitted) earlier messages are not shown", at: 0) }
        return outcome
    }
}
