import Estate
import Glibc
import Synchronization
import Systems

/// Reads a file or a pipe in chunks, and can be interrupted.
struct LoadInput: Sendable {
    let descriptor: Int32

    /// Returns the next chunk, or nil at the end. It throws after an interruption or an error, so that a part of the
    /// input never passes for all of it.
    func next(_ report: LoadReport, stopping: () -> Bool) async throws -> [UInt8]? {
        while !stopping(), !Task.isCancelled {
            guard isReady() else { continue }
            var piece = [UInt8](repeating: 0, count: 256 << 10)
            let count = unsafe Glibc.read(descriptor, &piece, piece.count)
            if count > 0 {
                piece.removeLast(piece.count - count)
                report.add(count)
                return piece
            }
            // Ctrl-C also ends the program that writes to a pipe, which looks like the end of the input.
            if count == 0, !stopping() { return nil }
            guard errno == EINTR else { break }
        }
        throw CancellationError()
    }

    /// Whether input is available. It waits only 200 ms, so that Ctrl-C is noticed quickly.
    private func isReady() -> Bool {
        var look = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        return unsafe poll(&look, 1, 200) > 0
    }
}

/// A thread-safe flag that can be set but never cleared.
final class OneTimeFlag: Sendable {
    private let done = Atomic(false)
    var isDone: Bool { done.load(ordering: .relaxed) }
    func set() { done.store(true, ordering: .relaxed) }
}

/// Shows the progress of a data transfer, and keeps its last error lines.
final class LoadReport: Sendable {
    private struct State {
        var bytes = 0
        var words: [String] = []
    }
    private let total: Int?
    private let start = ContinuousClock.now
    private let state = Mutex(State())
    let line: any ProgressLine

    init(total: Int?, line: any ProgressLine) {
        self.total = total
        self.line = line
    }

    var words: String { state.withLock { $0.words.joined(separator: "\n") } }

    var summary: String {
        let bytes = state.withLock { $0.bytes }
        return "\(ByteCount.text(bytes)) in \(Age.text(Int(seconds.rounded(.up))))"
    }

    private var seconds: Double { (ContinuousClock.now - start) / .seconds(1) }

    func add(_ bytes: Int) { show { $0 + bytes } }

    /// Handles a line from standard error. A `dd` progress line updates the display, and other lines are kept for the
    /// error message.
    func read(_ line: String) {
        if let bytes = LoadProgress.copied(line) { return show { _ in bytes } }
        guard !line.hasSuffix(" records in"), !line.hasSuffix(" records out") else { return }
        state.withLock { $0.words = Array(($0.words + [line]).suffix(8)) }
    }

    private func show(_ change: (Int) -> Int) {
        let bytes = state.withLock { state in
            state.bytes = change(state.bytes)
            return state.bytes
        }
        line.show(LoadProgress(bytes: bytes, total: total, seconds: seconds).text)
    }
}
