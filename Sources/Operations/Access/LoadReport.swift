import Estate
import Glibc
import Planning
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
            var count = 0
            let piece = unsafe [UInt8](unsafeUninitializedCapacity: 256 << 10) { buffer, filled in
                count = unsafe Glibc.read(descriptor, buffer.baseAddress, buffer.count)
                filled = max(0, count)
            }
            if count > 0 {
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
        /// The work that follows the transfer, once it has begun.
        var later: Step?
    }
    private struct Step {
        var name: String
        var total: Int?
        var bytes = 0
        var start = ContinuousClock.now
    }
    private let step: String?
    private let total: Int?
    private let start = ContinuousClock.now
    private let state = Mutex(State())
    let line: any ProgressLine

    /// - Parameter step: names the transfer if other work follows, which its estimate does not include.
    init(total: Int?, line: any ProgressLine, step: String? = nil) {
        self.step = step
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

    /// Shows a step that follows the transfer from now on.
    func begin(_ name: String, total: Int? = nil) { state.withLock { $0.later = Step(name: name, total: total) } }

    /// Sets the bytes that the step after the transfer has handled.
    func reach(_ bytes: Int) { state.withLock { $0.later?.bytes = bytes } }

    /// Keeps the line current while `body` runs, even if no bytes move, and erases it afterwards.
    func whileShown<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
        defer { line.finish() }
        let show: Reporter = { text in self.line.show(text) }
        return try await ProgressTicker.run(text, every: .milliseconds(250), show: show, erase: {}) {
            (ticker: ProgressTicker) async throws -> Value in
            ticker.follow { self.text }
            return try await body()
        }
    }

    var text: String {
        let (bytes, later): (Int, Step?) = state.withLock { ($0.bytes, $0.later) }
        guard let later else {
            let progress = LoadProgress(bytes: bytes, total: total, seconds: seconds)
            return step.map { progress.line(for: $0) } ?? progress.text
        }
        let elapsed: Double = (ContinuousClock.now - later.start) / Duration.seconds(1)
        return LoadProgress(bytes: later.bytes, total: later.total, seconds: elapsed).line(for: later.name)
    }

    /// Handles a line from standard error. A `dd` progress line updates the display, and other lines are kept for the
    /// error message.
    func read(_ line: String) {
        if let bytes = LoadProgress.copied(line) { return show { _ in bytes } }
        guard !line.hasSuffix(" records in"), !line.hasSuffix(" records out") else { return }
        state.withLock { $0.words = Array(($0.words + [line]).suffix(8)) }
    }

    private func show(_ change: (Int) -> Int) {
        state.withLock { $0.bytes = change($0.bytes) }
        line.show(text)
    }
}
