import Planning
import Timeouts

/// Repeats the requests that fail while a rehearsal's copy may still be starting.
struct StartingCopy {
    /// The time that a service gets to become ready for the others, although the front pages respond already.
    private static let settlingTime = Duration.seconds(30)
    /// The time in which a site without other services may respond with HTTP 500.
    private static let errorTime = Duration.seconds(10)

    private let context: MoveContext
    private let hasDependencies: Bool
    private let copy: (PageRequest) async throws -> PageResponse
    private let launch: Duration

    /// - Parameter hasDependencies: whether the pages may need a service that starts at the same time.
    init(
        _ context: MoveContext,
        hasDependencies: Bool,
        copy: @escaping (PageRequest) async throws -> PageResponse
    ) {
        self.context = context
        self.hasDependencies = hasDependencies
        self.copy = copy
        launch = context.time.now()
    }

    /// Waits until a front page that works on the old server responds. A lasting failure shows up in the comparison.
    func wait(for front: PageRequest) async throws {
        let timeout = Duration.seconds(context.request.timeout)
        let isLoneSite = context.request.plan.build != nil && !hasDependencies
        _ = try await repeated(front) { (head: PageHead) -> Duration in
            isLoneSite && head.status == 500 ? min(timeout, Self.errorTime) : timeout
        }
    }

    /// Returns a page's response. A server error right after the start is not yet final.
    func response(to request: PageRequest) async throws -> PageResponse {
        let limit = min(Duration.seconds(context.request.timeout), Self.settlingTime)
        return try await repeated(request) { (head: PageHead) -> Duration in
            hasDependencies && head.status >= 500 ? limit : Duration.zero
        }
    }

    /// - Parameter patience: returns the time after the launch for which a failed response is repeated.
    private func repeated(_ request: PageRequest, patience: (PageHead) -> Duration) async throws -> PageResponse {
        var notice = WaitNotice(context)
        while true {
            let response = try await copy(request)
            let end: Duration = launch + TimeoutFactor.stretch(patience(response.head))
            guard response.head.isBroken, context.time.now() < end else { return response }
            notice.tell("\(request.url) returns \(response.head) in the copy")
            try await context.time.sleep(.milliseconds(500))
        }
    }
}
