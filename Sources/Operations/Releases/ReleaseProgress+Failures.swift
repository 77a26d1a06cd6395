import Planning
import Systems

/// The errors of a command whose release has not gone live.
extension ReleaseProgress {
    /// Returns the error for a release that has a result, or nil if it is live.
    var failure: Failure? {
        let (stack, title) = (release.stack, release.title)
        let reason: String = release.reason ?? "it failed"
        let words: String = ([details, log].compactMap { $0 } + remarks).joined(separator: "\n")
        let logs = "`trivet logs \(service ?? stack)`"
        let again: String = release.restores == nil ? "fix the cause, then run `trivet deploy \(stack)`" : withData
        switch release.result {
        case nil, .live?: return nil
        case .failed?:
            let what = "\(title) has failed, and stays because a rollback would not help: \(reason)"
            return Failure(.refused, what, words: words, next: "\(again); for details: \(logs), `trivet ps \(stack)`")
        case .stranded? where isHalfDone:
            let what = "\(title) has failed: \(reason)\(sequel)"
            return Failure(.refused, what, words: words, next: "fix that, then run `trivet rollback \(stack)`")
        case .rolledBack?, .stranded?:
            let next: String = needsData ? "read \(logs). \(withData)" : "\(again); for details: \(logs)"
            return Failure(.refused, "\(title) was rolled back: \(reason)\(sequel)", words: words, next: next)
        case .interrupted?, .superseded?:
            return Failure(.refused, "\(title) was \(release.outcome)", next: "trivet rollback \(stack) --list")
        }
    }

    /// Adds what has become of the release to the error with which its deployment has ended.
    func explaining(_ cause: Failure) -> Failure {
        var failure = cause
        failure.what += sequel
        if needsData || hasRestorePoint, let next = failure.next { failure.next = "\(next). \(withData)" }
        return failure
    }

    /// Returns the error for a command that has stopped waiting.
    static func unfinished(_ last: ReleaseProgress?, of stack: String, isInterrupted: Bool) -> Failure {
        guard last != nil || isInterrupted else {
            let next = "fix what `trivet status` shows, then run `trivet apply`, which also upgrades the agents"
            return Failure(.timeout, "the stack \(stack) has changed, but no agent reports on its check", next: next)
        }
        let step: String = last.map { $0.step ?? $0.release.outcome } ?? ""
        let what: String =
            isInterrupted ? "you stopped watching the stack \(stack)" : "the stack \(stack) is not ready yet: \(step)"
        return Failure(
            isInterrupted ? .interrupted : .timeout,
            "\(what); the agents go on checking the release, and roll it back if it fails",
            next: "`trivet rollback \(stack) --list` shows the result, and `trivet ps \(stack)` the tasks"
        )
    }

    private var sequel: String {
        let previous = "release \(release.previous ?? 0)"
        if let relapse = release.relapse, isHalfDone { return "; going back to \(previous) has failed too: \(relapse)" }
        if let relapse = release.relapse { return "; \(previous) is back, but fails too: \(relapse)" }
        return release.result == .rolledBack ? "; \(previous) is running again" : ""
    }

    private var hasRestorePoint: Bool { release.restorePoint != nil && release.result == .rolledBack }

    /// Restoring data discards recent writes, so it is never advised for an application that responds.
    private var needsData: Bool {
        release.result == .stranded && !isHalfDone && responds != true && release.restorePoint != nil
    }

    private var withData: String {
        let target: String = release.restores.map { " --to \($0)" } ?? ""
        return
            "If a migration has changed the data, `trivet rollback \(release.stack)\(target) --with-data` restores it"
    }
}
