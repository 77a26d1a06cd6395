import Testing

@testable import Agent

struct ReadingThrottleTests {
    @Test func `only repeatedly slow readings are spaced out, by at most half a second`() {
        var throttle = ReadingThrottle()
        let steps: [(Int, Int)] = [(10, 0), (3000, 30), (10, 30), (100, 30), (100, 300), (900, 300), (900, 500)]
        for (reading, expected) in steps {
            let gap = throttle.gap(afterReadingFor: .milliseconds(reading))
            #expect(gap == Duration.milliseconds(expected))
        }
    }
}
