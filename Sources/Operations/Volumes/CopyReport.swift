import Estate
import Planning
import Synchronization
import Systems

/// Turns rsync's output into a progress line with files, bytes and transfer rate.
final class CopyReport: Sendable {
    private struct Count {
        var files = 0
        var bytes = 0
    }

    private struct State {
        var what = "copying"
        /// The totals of all previous rsync passes.
        var done = Count()
        var now = Count()
        var changes = 0
        var words: [String] = []

        var total: Count { Count(files: done.files + now.files, bytes: done.bytes + now.bytes) }
    }
    private let state = Mutex(State())
    private let ticker: ProgressTicker

    init(ticker: ProgressTicker) { self.ticker = ticker }

    /// The number of entries that differed from the source, ignoring directory timestamps.
    var changes: Int { state.withLock { $0.changes } }
    var words: String { state.withLock { $0.words.joined(separator: "\n") } }

    var summary: String {
        let total = state.withLock { $0.total }
        return "\(total.files) file\(total.files == 1 ? "" : "s") sent, \(ByteCount.text(total.bytes))"
    }

    func begin(_ what: String) {
        state.withLock { state in
            state.what = what
            state.done = state.total
            state.now = Count()
        }
        ticker.set(what)
    }

    func read(_ line: String) {
        let parts = CopyProgress.parts(of: line)
        if let progress = parts.progress { show(progress) }
        guard let line = parts.rest else { return }
        state.withLock { state in
            if let isChange = CopyChange.isChange(line) {
                state.changes += isChange ? 1 : 0
            } else {
                state.words = Array((state.words + [line]).suffix(8))
            }
        }
    }

    private func show(_ progress: CopyProgress) {
        let what = state.withLock { state in
            state.now = Count(files: max(state.now.files, progress.files), bytes: progress.bytes)
            return state.what
        }
        let left = progress.left.map { ", \($0) left to check" } ?? ""
        ticker.set("\(what): \(progress.files) files, \(ByteCount.text(progress.bytes)), \(progress.rate)\(left)")
    }
}
