import Planning

/// Tells the operator why a move is waiting. It is silent during the first seconds, in which every application starts.
struct WaitNotice {
    private static let silence = Duration.seconds(5)

    private let context: MoveContext
    private let start: Duration
    private var told: Set<String> = []

    init(_ context: MoveContext) {
        self.context = context
        start = context.time.now()
    }

    /// Shows a reason, unless it has been shown before.
    mutating func tell(_ reason: String) {
        guard context.time.now() - start >= Self.silence, told.insert(reason).inserted else { return }
        context.say("  still waiting: \(reason)")
    }
}
