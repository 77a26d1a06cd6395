package import Planning

extension Dialogue {
    /// Runs `body` with a progress line that is redrawn even while `body` reports nothing, and erased at its end.
    package func withProgressLine<Value: Sendable>(_ first: String, _ body: (ProgressTicker) async throws -> Value)
        async throws -> Value
    {
        let line: any ProgressLine = makeProgressLine()
        defer { line.finish() }
        let show: Reporter = { text in line.show(text) }
        let erase: @Sendable () -> Void = { line.finish() }
        return try await ProgressTicker.run(first, every: .milliseconds(250), show: show, erase: erase, body)
    }
}
