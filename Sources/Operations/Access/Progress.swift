package import Planning

/// What happens while a plan is performed.
package enum Progress: Sendable {
    case started(Plan.Step)
    /// A line from the host about the step under way there.
    case note(host: String?, String)
    case finished(Plan.Step, seconds: Double)
    case failed(Plan.Step, Failure)
}

/// Where progress goes.
package typealias ProgressSink = @Sendable (Progress) async -> Void
