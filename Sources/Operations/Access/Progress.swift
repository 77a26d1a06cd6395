package import Planning

/// An event during the execution of a plan.
package enum Progress: Sendable {
    /// Announces all steps before the first one starts.
    case planned([Plan.Step])
    case started(Plan.Step)
    /// A progress message about the step that is running on a host.
    case note(host: String?, String)
    /// A progress message that names its step, because several stacks can deploy at the same time.
    case detail(Plan.Step, String)
    case finished(Plan.Step, seconds: Double)
    case failed(Plan.Step, Failure)
}

/// A callback that receives progress events.
package typealias ProgressSink = @Sendable (Progress) async -> Void
