package import FoundationEssentials

/// Notices that the wall clock has jumped, by comparing it with a monotonic clock.
package struct ClockWatch: Sendable {
    /// Smaller differences are drift.
    private static let smallestJump = 60.0
    /// After a longer gap another host may have led, and may have corrected the same jump already.
    private static let longestGap = Duration.seconds(1200)

    private let date: Date
    private let elapsed: Duration

    package init(date: Date, elapsed: Duration) {
        self.date = date
        self.elapsed = elapsed
    }

    /// The jump in seconds since this value was made, or zero.
    package func jump(date now: Date, elapsed later: Duration) -> Double {
        guard later - elapsed < Self.longestGap else { return 0 }
        let jump = now.timeIntervalSince(date) - (later - elapsed) / .seconds(1)
        return abs(jump) > Self.smallestJump ? jump : 0
    }
}
