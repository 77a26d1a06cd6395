import Planning
import Synchronization
import TestSupport
import Testing

@testable import Hosts

@Suite(.testClock) struct `A hard deadline` {
    static let expired = Failure(.timeout, "too late")

    init() { TestClock.current.expireTimeouts(upTo: .seconds(1)) }

    /// Cannot be stopped, as a child that waits in the kernel; it ends when it is let go.
    private final class Unstoppable: Sendable {
        private let over = Atomic<Bool>(false)
        private let held: AsyncStream<Never>
        private let hold: AsyncStream<Never>.Continuation

        init() { (held, hold) = AsyncStream.makeStream() }

        var isOver: Bool { over.load(ordering: .relaxed) }

        func hang() async {
            await Task.detached { [held] in for await _ in held {} }.value
            over.store(true, ordering: .relaxed)
        }

        func letGo() { hold.finish() }
    }

    @Test func `work that ignores cancellation is abandoned at the deadline`() async {
        let body = Unstoppable()
        defer { body.letGo() }
        await #expect(throws: Self.expired) {
            try await withHardDeadline(seconds: 0.05, grace: .milliseconds(50)) {
                await body.hang()
            } onExpiry: {
                Self.expired
            }
        }
        #expect(!body.isOver)
    }

    @Test func `a deadline that expires before the caller waits still reaches it`() async {
        let outcome = DeadlineOutcome<Int>()
        outcome.complete(.failure(Self.expired))
        outcome.complete(.success(7))
        await #expect(throws: Self.expired) {
            try await withCheckedThrowingContinuation { outcome.setContinuation($0) }
        }
    }

    @Test func `work that is cancelled at the deadline throws the expiry error`() async {
        let (never, hold) = AsyncStream.makeStream(of: Void.self)
        defer { hold.finish() }
        await #expect(throws: Self.expired) {
            try await withHardDeadline(seconds: 0.05) {
                for await _ in never {}
                throw CancellationError()
            } onExpiry: {
                Self.expired
            }
        }
    }

    @Test func `work that finishes in time returns its result or error`() async throws {
        #expect(try await withHardDeadline(seconds: 20, { 7 }, onExpiry: { Self.expired }) == 7)
        await #expect(throws: CancellationError.self) {
            try await withHardDeadline(seconds: 20) {
                throw CancellationError()
            } onExpiry: {
                Self.expired
            }
        }
    }

    @Test func `a cancelled caller does not wait for work that ignores cancellation`() async {
        let body = Unstoppable()
        defer { body.letGo() }
        let waiting = Task {
            try await withHardDeadline(seconds: 20, grace: .milliseconds(50)) {
                await body.hang()
            } onExpiry: {
                Self.expired
            }
        }
        waiting.cancel()
        await #expect(throws: CancellationError.self) { try await waiting.value }
        #expect(!body.isOver)
    }
}
