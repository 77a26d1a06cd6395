/// A monotonic clock that counts whole seconds.
enum Seconds {
    private static let start = ContinuousClock.now
    static var now: Int { Int((ContinuousClock.now - start).components.seconds) }
}
