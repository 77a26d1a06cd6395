import AgentAPI
import Synchronization
import Timeouts

/// Reads several logs at once, and passes on their messages in the order of time. It merges the containers of a host,
/// and then the hosts of the estate.
final class LogMerger: Sendable {
    struct Source: Sendable {
        /// A time that none of the source's lines precedes, in nanoseconds since 1970.
        var start = 0
        /// The silence after which the merge continues without the source, or nil to wait for ever.
        var patience: Duration?
        /// Builds the message that says why the rest of the source is missing.
        var complaint: @Sendable (String) -> LogMessage
        var read: @Sendable (Sink) async throws -> Void
    }

    /// Receives the messages of one source.
    struct Sink: Sendable {
        fileprivate let merger: LogMerger
        fileprivate let index: Int

        /// Queues a message, and waits while the reader is behind.
        func add(_ message: LogMessage) async { await merger.add([message], from: index) }

        /// Queues several messages. Even an empty list shows that the source is working.
        func add(contentsOf messages: [LogMessage]) async { await merger.add(messages, from: index) }

        /// Shows that the source is working, although it has no message.
        func noteProgress() { merger.state.withLock { $0.merge.noteProgress(of: index) } }
    }

    private struct Waiter: Sendable {
        let index: Int
        let room = WakeSignal()
    }

    private struct State {
        var merge: LogMerge
        var waiters: [Waiter] = []
        var hasTicked = true
        /// The number of times that messages were added in the current interval.
        var additions = 0
    }

    private struct Step: Sendable {
        var messages: [LogMessage]
        var opened: [Int]
        var resumed: [Waiter]
        var hasTicked: Bool
        var isComplete: Bool
    }

    /// Silence is counted in these intervals, so that a pause of this process does not count against a source.
    static let interval = Duration.milliseconds(250)

    /// The number of additions in each interval that are passed on at once. Later ones wait for a full queue or the
    /// interval's end, so that a busy log travels in large batches.
    private static let promptAdditions = 32

    private let sources: [Source]
    private let state: Mutex<State>
    private let news = WakeSignal()

    init(_ unsorted: [Source]) {
        let sorted: [Source] = unsorted.sorted { $0.start < $1.start }
        let starts: [Int] = sorted.map { $0.start }
        sources = sorted
        state = Mutex(State(merge: LogMerge(starts: starts)))
    }

    /// Calls `take` until all sources have ended. It gets an empty batch after each interval without messages.
    @concurrent func forEachBatch(_ take: @concurrent ([LogMessage]) async throws -> Void) async throws {
        let (indices, openings) = AsyncStream.makeStream(of: Int.self)
        async let reading: Void = read(indices)
        while true {
            try Task.checkCancellation()
            let step = advance()
            for index in step.opened { openings.yield(index) }
            for waiter in step.resumed { waiter.room.raise() }
            if step.hasTicked || !step.messages.isEmpty { try await take(step.messages) }
            if step.isComplete { break }
            await news.raised()
        }
        openings.finish()
        await reading
    }

    private func advance() -> Step {
        state.withLock { state -> Step in
            let messages: [LogMessage] = state.merge.take()
            let opened: [Int] = state.merge.open()
            var resumed: [Waiter] = []
            var waiting: [Waiter] = []
            for waiter in state.waiters {
                if state.merge.isFull(waiter.index) { waiting.append(waiter) } else { resumed.append(waiter) }
            }
            let hasTicked = state.hasTicked
            state.waiters = waiting
            state.hasTicked = false
            return Step(
                messages: messages,
                opened: opened,
                resumed: resumed,
                hasTicked: hasTicked,
                isComplete: state.merge.isComplete
            )
        }
    }

    private func read(_ indices: AsyncStream<Int>) async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.watchForSilence() }
            for await index in indices { group.addTask { await self.read(source: index) } }
            group.cancelAll()
        }
    }

    private func read(source index: Int) async {
        do {
            try await sources[index].read(Sink(merger: self, index: index))
            end(index, because: nil)
        } catch {
            end(index, because: "\(error)")
        }
    }

    private func watchForSilence() async {
        while (try? await TaskClock.awaitTimeout(Self.interval)) != nil, !Task.isCancelled {
            for index in sources.indices {
                let ticks: Int = state.withLock { $0.merge.tick(index) }
                guard let patience = sources[index].patience else { continue }
                let silence: Duration = Self.interval * ticks
                if silence > TimeoutFactor.stretch(patience) { end(index, because: "it does not respond") }
            }
            state.withLock { state in
                state.hasTicked = true
                state.additions = 0
            }
            news.raise()
        }
    }

    private func end(_ index: Int, because reason: String?) {
        let complaint: LogMessage? = reason.map { sources[index].complaint($0) }
        state.withLock { state in
            if let complaint { state.merge.add(complaint, from: index) }
            state.merge.end(index)
        }
        news.raise()
    }

    private func add(_ messages: [LogMessage], from index: Int) async {
        let (waiter, isPrompt) = state.withLock { state -> (Waiter?, Bool) in
            state.merge.noteProgress(of: index)
            guard !messages.isEmpty else { return (nil, false) }
            for message in messages { state.merge.add(message, from: index) }
            state.additions += 1
            guard state.merge.isFull(index) else { return (nil, state.additions <= Self.promptAdditions) }
            let waiter = Waiter(index: index)
            state.waiters.append(waiter)
            return (waiter, true)
        }
        if isPrompt { news.raise() }
        if let waiter { await waiter.room.raised() }
    }
}
