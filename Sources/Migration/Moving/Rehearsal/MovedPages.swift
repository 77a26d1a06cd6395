import Planning
import Systems

/// Checks through the edge that the moved application responds as it did in the rehearsal.
struct MovedPages {
    private let context: MoveContext
    private let expectations: [PageExpectation]

    /// - Parameter expectations: the result of the rehearsal. A move that an earlier release began has none, and then
    ///   the front pages only have to respond without a server error.
    init(_ context: MoveContext, expectations: [PageExpectation]) {
        self.context = context
        self.expectations = expectations.isEmpty ? context.request.rehearsal.minimalExpectations : expectations
    }

    /// Waits until every page responds as expected, and throws after the move's timeout.
    func wait() async throws {
        for expectation in expectations { try await wait(for: expectation) }
    }

    private func wait(for expectation: PageExpectation) async throws {
        let move = context.request
        let command = expectation.request.command(edgePort: move.edgePort)
        var notice = WaitNotice(context)
        try await context.time.poll(within: .seconds(move.timeout), every: .milliseconds(100)) {
            () -> PollResult<Void> in
            let response = PageResponse(output: try await context.run(command).output, to: expectation.request)
            guard let problem = expectation.problem(with: response.head) else { return .done(()) }
            notice.tell(problem)
            return .waiting(problem)
        } late: { problem in
            throw Failure(.failed, problem, next: "fix the stack \(move.app), then run the same command again")
        }
    }
}
