import Planning
import Testing

@testable import Operations

@Suite struct `The rules of a swap` {
    private typealias Action = SwapMachine.Action

    private let done = SwapResult.unchanged(after: nil)
    private let failed = SwapResult.unchanged(after: Failure(.refused, "the action was refused"))
    private let unknown = SwapResult.unknown(after: Failure(.timeout, "the response was lost"))

    /// Returns the actions for three steps, the second of which prepares under the lock. Other actions are done.
    private func actions(_ result: (Action) -> SwapResult?) -> [Action] {
        var machine = SwapMachine(preparesUnderLock: [false, true, false])
        var actions: [Action] = []
        while let action = machine.next {
            actions.append(action)
            machine.handle(result(action) ?? done)
        }
        return actions
    }

    private func actions(afterThirdExchange result: SwapResult, first: SwapResult) -> [Action] {
        let all = actions { $0 == .exchange(0) ? first : $0 == .exchange(2) ? result : nil }
        return Array(all.drop { $0 != .exchange(2) }.dropFirst())
    }

    @Test func `everything is prepared and checked before a service stops`() {
        let expected: [Action] = [
            .confirm, .prepare(0), .prepare(2), .lock, .check(0), .check(1), .check(2), .inspect, .prepare(1), .hold,
            .exchange(0), .exchange(1), .exchange(2), .release, .finish(0), .finish(1), .finish(2),
        ]
        let performed = actions { _ in nil }
        #expect(performed == expected)
    }

    @Test func `the services start after a failed step only if no data may have changed`() {
        #expect(actions(afterThirdExchange: failed, first: done) == [.discard(2), .release])
        #expect(actions(afterThirdExchange: unknown, first: done) == [.discard(2)])
        #expect(actions(afterThirdExchange: failed, first: .changed(nil)) == [.discard(2)])
    }

    @Test func `a failure after an unfinished attempt starts nothing`() {
        let performed = actions { $0 == .inspect ? SwapResult.changed(nil) : $0 == .hold ? failed : nil }
        #expect(Array(performed.suffix(4)) == [.hold, .discard(1), .discard(2), .discard(0)])
    }

    @Test func `a service that does not start keeps no step from finishing`() {
        let performed = actions { $0 == .release ? failed : nil }
        #expect(performed.last == .finish(2))
    }
}
