package import Planning

/// An event during the execution of a plan.
package enum Progress: Sendable {
    case started(Plan.Step)
    /// A progress message about the step that is running on a host.
    case note(host: String?, String)
    case finished(Plan.Step, seconds: Double)
    case failed(Plan.Step, Failure)
}

/// A callback that receives progress events.
package typealias ProgressSink = @Sendable (Progress) async -> Void
