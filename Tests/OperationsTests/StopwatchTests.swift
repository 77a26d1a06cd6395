import Planning
import Synchronization
import Testing

@testable import Operations

@Suite struct `Waiting for something` {
    private static func poll(
        _ looks: [PollResult<Int>],
        within seconds: Int = 10
    ) async throws -> (result: Int, said: [String], seconds: Duration) {
        let time = ExecutionTests.stopwatch()
        var (rest, said) = (looks[...], [String]())
        let result = try await time.poll(within: .seconds(seconds), every: .seconds(1), telling: { said.append($0) }) {
            rest.popFirst() ?? .waiting("more")
        } late: { last in
            said.append("late: \(last)")
            return -1
        }
        return (result, said, time.now())
    }

    @Test func `each reason is told once, and the look that finds it ends it`() async throws {
        let seen = try await Self.poll([.waiting("a"), .waiting("a"), .waiting(nil), .waiting("b"), .done(7)])
        #expect(seen == (7, ["a", "b"], .seconds(4)))
    }

    @Test func `it is given up after its time, with the last reason`() async throws {
        #expect(try await Self.poll([]) == (-1, ["more", "late: more"], .seconds(10)))
    }

    @Test func `there is one look even without any time`() async throws {
        #expect(try await Self.poll([.done(7)], within: 0) == (7, [], .zero))
    }

    @Test func `what gets on has all the time again`() async throws {
        let moving = (1...8).map { PollResult<Int>.waiting("\($0) left", isMoving: true) }
        #expect(try await Self.poll(moving, within: 2).seconds == .seconds(9))
    }

    @Test func `after something was done the next look follows at once and tells its reason anew`() async throws {
        let seen = try await Self.poll([.waiting("a"), .again, .waiting("a"), .done(7)])
        #expect(seen == (7, ["a", "a"], .seconds(2)))
    }
}
