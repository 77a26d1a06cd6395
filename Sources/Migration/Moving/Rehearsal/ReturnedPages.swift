import Escaping
import Estate
import Planning

/// Checks that an application works on the old server, before a move back lets visitors in.
/// See docs/internals/migration.md, "Moving back".
struct ReturnedPages {
    private struct Problem {
        var text: String
        /// The name with which the operator can accept a page's response.
        var name: String?
    }

    private static let redirectLimit = 5

    let context: MoveContext

    private var request: MoveRequest { context.request }
    private var old: OldApplication { OldApplication(context: context) }

    /// Returns the old server's response to each front page of a rehearsal, for the ``MoveRecord``.
    static func oldResponses(in expectations: [PageExpectation]) -> [String: PageHead] {
        var responses: [String: PageHead] = [:]
        for expectation in expectations where expectation.request.source == .frontPage {
            responses[key(of: expectation.request)] = expectation.allowed.first
        }
        return responses
    }

    /// Returns the present responses of the front pages that work in the estate. They may have changed since the move.
    func estateResponses() async throws -> [PageExpectation] {
        var working: [PageExpectation] = []
        for front in request.rehearsal.minimalExpectations.map(\.request) {
            let output = try await context.run(front.command(edgePort: request.edgePort)).output
            let head = PageResponse(output: output, to: front).head
            if (200..<400).contains(head.status) || head.status == 401 {
                working.append(PageExpectation(front, allowed: [head]))
            }
        }
        return working
    }

    /// Waits until the application's programs run and its pages respond, and throws after the move's timeout.
    func wait() async throws {
        var notice = WaitNotice(context)
        var problems: [Problem] = []
        try await context.time.poll(within: .seconds(request.timeout), every: .milliseconds(250)) {
            () -> PollResult<Void> in
            problems = try await currentProblems()
            guard let first = problems.first else { return .done(()) }
            notice.tell(first.text)
            return .waiting(nil)
        } late: { _ in
        }
        guard !problems.isEmpty else { return }
        let errors: [String] = (try? await old.unitErrors()) ?? []
        let lines: [String] = problems.map(\.text) + errors.suffix(16).map { String($0.prefix(400)) }
        var next = "fix the error on \(request.server), then \(MoveContext.again)"
        let options: [String] = problems.compactMap(\.name).map { "--accept \($0)" }
        if options.count == problems.count {
            next += ". If these responses are right, add `\(options.joined(separator: " "))`"
        }
        throw Failure(
            .failed,
            "\(request.app) does not work on \(request.server)",
            words: lines.map(\.visible).joined(separator: "\n"),
            next: next
        )
    }

    private func currentProblems() async throws -> [Problem] {
        // A server that is still starting does not show how it serves a site, so each round finds that out again.
        let pages = try await OldPages(context)
        let before: [String: PageHead] = context.record.frontPages ?? [:]
        // The old server may not know a name that was added after the move.
        let served = pages.frontPages.filter { before[Self.key(of: $0)] != nil || request.rehearsal.isGuarded($0) }
        let fronts: [PageRequest] = before.isEmpty || served.isEmpty ? pages.frontPages : served
        var problems: [Problem] = []
        for front in fronts {
            if let found = try await problem(with: front, on: pages, before: before[Self.key(of: front)]) {
                problems.append(found)
            }
        }
        let faults: [String] = try await old.faults()
        return faults.prefix(20).map { Problem(text: String($0.prefix(400)), name: nil) } + problems
    }

    /// Follows redirects too, because a web server can send one without running the application.
    private func problem(with front: PageRequest, on pages: OldPages, before: PageHead?) async throws -> Problem? {
        let inEstate = request.expectations.filter { Self.key(of: $0.request) == Self.key(of: front) }
        let known: [PageHead] = (before.map { [$0] } ?? []) + inEstate.flatMap(\.allowed)
        var response = try await pages.response(to: front)
        guard Self.isRight(response.head, known: known) else { return refusal(of: response.head, to: front, known) }
        var page = front
        for _ in 0..<Self.redirectLimit where response.head.location != nil {
            guard let target = RequestChoice.links(in: response, to: page).first else { break }
            page = target
            response = try await pages.response(to: page)
            if response.head.isBroken { return refusal(of: response.head, to: page, []) }
        }
        return nil
    }

    /// Returns nil if the operator has accepted the response.
    private func refusal(of head: PageHead, to page: PageRequest, _ known: [PageHead]) -> Problem? {
        let name = MoveDecision.name("response", for: "\(Self.key(of: page)) \(head.status)")
        guard !request.accepted.contains(name) else { return nil }
        let expected: String = known.first.map { " (expected: \($0))" } ?? ""
        return Problem(text: "\(page.url) returns \(head) on \(request.server)\(expected)", name: name)
    }

    /// Whether a page has the status and redirect of one of its earlier responses, over HTTP or HTTPS. If none was
    /// recorded, any response but a server error is right.
    private static func isRight(_ head: PageHead, known: [PageHead]) -> Bool {
        guard !known.isEmpty else { return !head.isBroken }
        return known.contains { (other: PageHead) -> Bool in
            other.status == head.status && other.location?.bytes(after: "://") == head.location?.bytes(after: "://")
        }
    }

    private static func key(of page: PageRequest) -> String { page.host + page.path }
}
