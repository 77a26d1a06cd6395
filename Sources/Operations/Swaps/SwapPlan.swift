import Planning

/// A replacement of data. The operator reads and confirms this value, and ``SwapRunner`` then runs it.
struct SwapPlan: Sendable {
    /// The stack, service, volume or database that changes.
    var subject: String
    /// The command's name in the lock and in errors, such as `trivet restore`.
    var command: String
    /// The confirmation prompt, or nil if the operator has already agreed.
    var question: String?
    /// The words for a plan that ends before it has changed data, such as `nothing was restored`.
    var refusal: String
    /// The steps, in the order of their exchanges.
    var steps: [any SwapStep]
    /// The services that must not run during the exchanges.
    var hold: ServiceHold?
    /// Whether to wait while another command has the lock, because the prepared input cannot be read again.
    var awaitsLock = false
    /// The lines that follow those of the steps.
    var notes: [String] = []
    /// The message after a success. If it is nil, the operator gets the messages of the steps.
    var outcome: String?
    /// The sentences that tell the operator how to get out of an unfinished swap, other than by finishing it.
    var wayBack: String?
    /// The name of the event in the journal, if it is not ``command``. Scripts rely on it, so it never changes.
    var event: String?
}

extension SwapPlan {
    func run(in context: OperationContext) async throws { try await SwapRunner(self, in: context).run() }

    /// The error for a plan that no longer fits the estate. The prompt and most preparations do not hold the lock.
    static func outdated(_ subject: String, refusal: String) -> Failure {
        Failure(
            .refused,
            "\(subject) or its data has changed since the confirmation prompt, so \(refusal)",
            next: "run the same command again to see the new plan"
        )
    }
}
