import FoundationEssentials
import Planning

/// Chooses the release to which an operator's rollback returns.
extension ReleaseHistory {
    /// Returns the release whose ``ReleaseSpecs`` hold the services of an earlier one, as they last ran.
    package func keeper(of number: Int) -> Release? { releases.last { $0.previous == number } }

    /// Returns the release whose restore point has the data as an earlier one left it. That is the last attempt to
    /// replace it, or the first of a series, because any of those may have changed the data.
    package func successor(of number: Int) -> Release? {
        let attempts: [Release] = releases.filter { $0.previous == number && $0.restores != number }
        guard var first = attempts.last else { return nil }
        for earlier in attempts.dropLast().reversed() {
            let longestGap: TimeInterval = earlier.result == .stranded ? 86_400 : 3600
            guard first.began.timeIntervalSince(earlier.began) < longestGap else { break }
            first = earlier
        }
        return first
    }

    /// Whether the latest release has gone back already, so that a further rollback may be a mere repetition.
    package var hasGoneBack: Bool {
        guard let latest, !latest.isUnderWay, !latest.isHalfDone else { return false }
        return latest.restores == nil ? latest.result == .rolledBack : latest.stays
    }

    /// Returns the release to go back to, or throws if that is unsafe or impossible.
    ///
    /// - Parameters:
    ///   - number: the operator's choice, or nil for the release before the live one.
    ///   - withData: whether the data goes back too. After a failed release, the default is then the live one.
    package func target(_ number: Int?, withData: Bool) throws -> Release {
        let list = "trivet rollback \(stack) --list"
        guard let wanted = number ?? defaultTarget(withData: withData) else {
            throw Failure(.refused, "\(stack) has no earlier release to go back to", next: list)
        }
        guard let target = self[wanted] else {
            let known: String = releases.map { "\($0.number)" }.joined(separator: ", ")
            let what = "\(stack) has no release \(wanted)" + (known.isEmpty ? "" : "; the estate keeps \(known)")
            throw Failure(.invalid, what, next: list)
        }
        if wanted == current, latest?.isUnderWay != true, latest?.isHalfDone != true,
            !withData || keeper(of: wanted) == nil
        {
            throw Failure(.invalid, "release \(wanted) of \(stack) is the one that runs now", next: list)
        }
        guard keeper(of: wanted) != nil else {
            let reason: String = target.stays ? "it was changed outside of Trivet" : "it never went live"
            throw Failure(.invalid, "release \(wanted) of \(stack) cannot be restored, because \(reason)", next: list)
        }
        if let later = releases.first(where: { $0.number > wanted && $0.blocksRollbacks }), let reason = later.barrier {
            throw Failure(
                .refused,
                "release \(wanted) of \(stack) cannot be restored, because release \(later.number) \(reason)",
                next: "put the earlier version into the stack's files, and run `trivet deploy \(stack)`"
            )
        }
        return target
    }

    private func defaultTarget(withData: Bool) -> Int? {
        guard let latest else { return nil }
        // Repeating a command leads to the same release.
        if let restored = latest.restores, latest.isUnderWay || withData { return restored }
        if latest.isUnderWay || latest.isHalfDone { return latest.previous }
        if withData, latest.number != current { return current }
        // A second rollback goes further back, and does not return to the release that the first one left.
        var release: Release? = self[current]
        while let restored = release?.restores { release = self[restored] }
        var candidate: Release? = self[release?.previous]
        while candidate?.result == .failed { candidate = self[candidate?.previous] }
        return candidate?.number
    }
}

extension Release {
    fileprivate var blocksRollbacks: Bool { barrier != nil && (stays || deployment?.isFinal == true) }
}
