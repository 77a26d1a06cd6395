import Escaping
package import FoundationEssentials

/// A release as `trivet rollback --list` shows it, and as a waiting command follows it.
package struct ReleaseSummary: Sendable, Equatable, Codable {
    package var stack: String
    package var number: Int
    package var time: Date
    package var origin: ReleaseOrigin
    package var changes: [String]
    /// The release that this one has replaced, or has been rolled back to.
    package var previous: Int?
    /// The release to which this one is a rollback.
    package var restores: Int?
    /// Whether the stack's services are those of this release.
    package var isLive: Bool
    /// The result, or nil while the release is under way.
    package var result: Release.Result?
    /// The reason why the release has failed, or why it has raised an alert after going live.
    package var reason: String?
    /// The error of the previous release after a rollback.
    package var relapse: String?
    /// The time of the restore point that was taken before the release, if the stack has data.
    package var restorePoint: Date?

    package init(_ release: Release, in history: ReleaseHistory) {
        stack = release.stack
        number = release.number
        time = release.began
        origin = release.origin
        changes = release.changes
        previous = release.previous
        restores = release.restores
        isLive = history.current == release.number
        result = release.result
        reason = (release.fault?.reason ?? release.lateErrors)?.bytes(before: "\n")
        relapse = release.relapse?.bytes(before: "\n")
        restorePoint = release.restorePoint?.time
    }

    package var title: String { "release \(number) of \(stack)" }

    /// The operator or token that made the release, with the commit of the estate's directory.
    package var author: String {
        switch origin.kind {
        case .found: return "-"
        case .update: return origin.who == "agent" ? "automatic update" : "\(origin.who), update"
        case .deployment, .token, .rollback:
            guard let commit = origin.commit else { return origin.who }
            return "\(origin.who), \(commit.prefix(7))\(origin.hasUncommittedChanges == true ? "+" : "")"
        }
    }

    /// The first three changes, in one line.
    package var change: String {
        guard previous != nil || origin.kind == .found else { return "first release" }
        let all: [String] = (restores.map { ["back to \($0)"] } ?? []) + changes
        guard !all.isEmpty else { return "-" }
        return all.prefix(3).joined(separator: "; ") + (all.count > 3 ? "; and \(all.count - 3) more" : "")
    }

    /// The result without the release's name, such as `rolled back: example.org/ responded with 500`.
    package var outcome: String {
        let cause: String = reason.map { ": \($0)" } ?? ""
        switch result {
        case nil: return reason == nil ? "being checked" : "being rolled back\(cause)"
        case .live?: return (isLive ? "live" : "replaced") + (reason == nil ? "" : ", with errors\(cause)")
        case .failed?: return "failed\(cause)"
        case .rolledBack?: return "rolled back\(cause)"
        case .stranded?: return "rolled back\(cause); release \(previous ?? 0) failed too: \(relapse ?? "")"
        case .interrupted?: return "interrupted before all services were deployed"
        case .superseded?: return "superseded before its check had ended"
        }
    }

    /// A sentence about a stack's latest release, or nil if the stack simply runs what was last asked for.
    package var notice: String? {
        switch result {
        case nil: return "\(title) is \(outcome)"
        case .live?:
            if let reason { return "\(title) has had errors (\(reason)); `trivet rollback \(stack)` goes back" }
            return restores.map { "\(stack) was rolled back to release \($0)" }
        case .failed?: return "\(title) \(outcome)"
        default: return "\(title) was \(outcome)"
        }
    }
}

extension ReleaseHistory {
    /// The kept releases, newest first.
    package var summaries: [ReleaseSummary] { releases.reversed().map { ReleaseSummary($0, in: self) } }
}

/// The state of a stack's latest release, as the agent on the Swarm leader reports it.
package struct ReleaseProgress: Sendable, Equatable, Codable {
    package var release: ReleaseSummary
    /// The current step.
    package var step: String?
    /// Whether the release is waiting for something that makes progress, or that has a time limit of its own.
    package var isMoving = false
    /// The hosts that are pulling an image.
    package var pulling: [String] = []
    package var needsDeployment: Bool
    /// The full name of the service that has failed, and its container's last lines.
    package var service: String?
    package var log: String?
    /// The further lines of the reason for the failure.
    package var details: String?
    package var remarks: [String]
    /// Whether the application responds although its rollback has failed.
    package var responds: Bool?
    package var isHalfDone: Bool

    package init(_ release: Release, in history: ReleaseHistory) {
        self.release = ReleaseSummary(release, in: history)
        needsDeployment = release.needsDeployment
        service = release.fault?.service
        details = release.fault?.reason.bytes(after: "\n")
        remarks = release.remarks
        responds = release.responds
        isHalfDone = release.isHalfDone
    }
}
