package import FoundationEssentials

/// Notices that the wall clock has jumped, by comparing it with a monotonic clock.
package struct ClockJumpDetector: Sendable {
    /// The smallest clock difference, in seconds, that counts as a jump rather than drift.
    private static let smallestJump = 60.0
    /// The longest interval over which a jump is reported. Beyond it, another host may have been the leader and already
    /// corrected the jump.
    private static let longestGap = Duration.seconds(1200)

    private let date: Date
    private let elapsed: Duration

    package init(date: Date, elapsed: Duration) {
        self.date = date
        self.elapsed = elapsed
    }

    /// Returns the seconds by which the wall clock has jumped since this value was created, or zero.
    package func jump(date now: Date, elapsed later: Duration) -> Double {
        guard later - elapsed < Self.longestGap else { return 0 }
        let jump = now.timeIntervalSince(date) - (later - elapsed) / .seconds(1)
        return abs(jump) > Self.smallestJump ? jump : 0
    }
}
