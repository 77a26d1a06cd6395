import Planning
import Testing

@Suite struct ProgressTickerTests {
    @Test func `the latest progress is repeated while the work reports nothing`() async throws {
        let shown = AsyncStream<String>.makeStream()
        let continuation: AsyncStream<String>.Continuation = shown.continuation
        let show: Reporter = { text in _ = continuation.yield(text) }
        let repeats: Int = try await ProgressTicker.run("starting", every: .milliseconds(1), show: show, erase: {}) {
            ticker in
            ticker.set("3 MiB")
            var count = 0
            for await text in shown.stream where text.hasPrefix("3 MiB (") {
                count += 1
                if count == 3 { break }
            }
            return count
        }
        #expect(repeats == 3)
    }
}
