import Escaping
import Estate
package import FoundationEssentials

/// The state transitions that start and finish image updates.
extension ImageUpdateState {
    /// The maximum length of a stored failure reason. All update state must fit into a Swarm config of 500 kB.
    private static let reasonLimit = 200
    /// The seconds after a failed update during which the routes' error count still includes the rejected image's
    /// errors.
    private static let taintedPeriod = 1200.0

    /// Queues one notification about a new image, if the update needs the operator's approval.
    package mutating func announce(_ candidate: UpdateCandidate, caution: String?, now: Date) {
        let unit = candidate.unit
        let offer = candidate.offer
        guard !offer.isTold, offers[unit.name]?.image == offer.image else { return }
        offers[unit.name]?.isTold = true
        guard unit.settings.policy != .off, caution != nil || unit.settings.policy == .notify,
            refusal(of: offer.image, in: unit.settings.stack) == nil
        else { return }
        tell(
            "\(unit.name) has a new image: \(caution ?? offer.change)",
            next: "trivet update apply \(unit.name)",
            at: now,
            topic: .offered(unit: unit.name)
        )
    }

    /// Records why an update could not start. Only the first failure for each image causes a notification.
    package mutating func postpone(_ unit: String, because cause: String, now: Date) {
        let reason = String(cause.prefix(Self.reasonLimit))
        if offers[unit]?.problem == nil {
            tell("\(unit) cannot be updated: \(reason)", next: "trivet update \(unit)", at: now)
        }
        offers[unit]?.isAsked = false
        offers[unit]?.askedBy = nil
        offers[unit]?.problem = reason
        offers[unit]?.problemAt = now
    }

    /// Gives up an update for which no release could begin.
    package mutating func cancel(_ unit: String, because cause: String, now: Date) {
        guard let run = runs.removeValue(forKey: unit) else { return }
        guard run.offer.release == nil else {
            return settle(run.offer.release, as: .failed, "nothing was changed, because \(cause)", now: now)
        }
        postpone(unit, because: cause, now: now)
    }

    /// Returns the error count from before the last update if that update failed recently, because a new count would
    /// include its errors.
    package func errorBaseline(of unit: String, now: Date) -> Int? {
        guard let last = runs[unit], last.failure != nil, now.timeIntervalSince(last.began) < Self.taintedPeriod else {
            return nil
        }
        return last.errorsBefore
    }

    /// Records the start of an update. Does nothing if another update started or the image was rejected in the
    /// meantime.
    package mutating func begin(_ run: UpdateRun, of unit: String) {
        guard active.isEmpty, refusal(of: run.offer.image, in: run.stack) == nil else { return }
        runs[unit] = run
        offers[unit]?.isAsked = false
        offers[unit]?.askedBy = nil
    }

    /// Whether the operator has already pushed a newer image than the one being verified.
    package func isOutdated(_ run: UpdateRun, of unit: String) -> Bool {
        guard run.isOwn, let next = offers[unit] else { return false }
        return next.from == run.offer.image && refusal(of: next.image, in: run.stack) == nil
    }

    /// Applies the operator's request to update now, skip an image or roll back.
    ///
    /// - Returns: false if the request names an image that is no longer the current one.
    package mutating func obey(_ request: ImageUpdateRequest, for unit: UpdateUnit) -> Bool {
        let offer = request.verb == .back ? runs[unit.name]?.offer : offer(for: unit)
        guard offer?.image == request.image else { return false }
        switch request.verb {
        case .now:
            let refusal = refusal(of: request.image, in: unit.settings.stack)
            refusals.removeAll { $0 == refusal }
            offers[unit.name]?.isAsked = true
            offers[unit.name]?.askedBy = request.who
            offers[unit.name]?.problem = nil
        case .skip:
            refuse(request.image, in: unit.settings.stack, because: "\(request.who) skipped it")
            let skipped = refusal(of: request.image, in: unit.settings.stack)
            if let index = refusals.firstIndex(where: { $0 == skipped }) { refusals[index].isSkipped = true }
        case .back:
            if active[unit.name] == nil { runs[unit.name]?.release = nil }
            runs[unit.name]?.who = request.who
            fail(unit.name, because: "\(request.who) rolled it back", isSure: true, at: nil)
        }
        return true
    }

    /// A request from an update to begin or abort a release of its stack.
    package enum ReleaseNeed: Sendable, Equatable {
        case begin
        /// The operator has rolled the update back during its check.
        case abort(reason: String)
    }

    /// Lets an update follow the release that carries it out.
    package mutating func follow(_ unit: String, in history: ReleaseHistory, now: Date) -> ReleaseNeed? {
        guard let run = active[unit] else { return nil }
        guard let release = history[run.release] else {
            guard let latest = history.latest, latest.isUnderWay else { return .begin }
            if latest.image?.unit == unit { runs[unit]?.attach(latest) }
            return nil
        }
        if let fault = release.fault, run.phase == .updating {
            fail(unit, because: fault.reason.bytes(before: "\n"), isSure: fault.isSure, at: now)
        }
        // The operator's rollback has arrived after the new image had passed, or before it has failed.
        let isUnwanted: Bool = run.phase == .goingBack && !release.isRollback && release.fault == nil
        guard let result = release.result else { return isUnwanted ? .abort(reason: run.failure ?? "") : nil }
        if result == .superseded, history.latest?.restores != nil {
            abandon(unit, now: now)
        } else if isUnwanted || result == .superseded {
            runs[unit]?.release = nil
        } else {
            end(unit, by: release, now: now)
        }
        return nil
    }

    /// Forgets an update whose services the operator has changed.
    package mutating func abandon(_ unit: String, now: Date) {
        runs[unit] = nil
        expireReleases(now: now)
    }

    private mutating func end(_ unit: String, by release: Release, now: Date) {
        var problem: String? = release.relapse
        if release.isRollback || release.result == .failed, let fault = release.fault {
            problem = fault.reason + (release.result == .rolledBack ? "; the newer image is running again" : "")
        }
        let isChecked: Bool = runs[unit]?.hasHealthCheck ?? true
        let responds: Bool = release.responds == true
        let stranded: String? = problem?.bytes(before: "\n")
        end(unit, errors: release.errors, isChecked: isChecked, stranded: stranded, responds: responds, now: now)
    }

    /// Starts the rollback.
    ///
    /// - Parameter isSure: whether the image itself has failed. Otherwise it is tried once more.
    package mutating func fail(_ unit: String, because reason: String, isSure: Bool, at now: Date?) {
        guard var run = runs[unit] else { return }
        if isSure || run.offer.wasTried { refuse(run.offer.image, in: run.stack, because: reason, failed: now) }
        run.phase = .goingBack
        run.failure = String(reason.prefix(Self.reasonLimit))

        run.outcome = nil
        run.isStranded = false
        run.responds = nil
        run.offer.wasTried = true
        run.offer.isAsked = false
        run.offer.askedBy = nil
        runs[unit] = run
        if offers[unit] == nil || offers[unit]?.image == run.offer.image { offers[unit] = run.offer }
    }

    /// Finishes an update and queues its notification.
    ///
    /// - Parameters:
    ///   - stranded: the error of the previous image, if the rollback failed too.
    ///   - responds: whether the application responds in spite of that error.
    package mutating func end(
        _ unit: String,
        errors: Int = 0,
        isChecked: Bool = true,
        stranded: String? = nil,
        responds: Bool = false,
        now: Date
    ) {
        guard var run = runs[unit], run.phase != .over else { return }
        run.isStranded = stranded != nil
        let change = run.offer.change
        let outcome: String
        if let stranded {
            let state = responds ? "responds, but has had errors" : "fails too"
            outcome = "\(change) failed, and the previous image \(state): \(stranded.prefix(Self.reasonLimit))"
            run.responds = responds
            let next = UpdateStatus.Last(run).advice(for: unit)
            tell("\(unit) \(outcome)", next: next, at: now, isUrgent: true)
        } else if let failure = run.failure {
            let refusal = refusal(of: run.offer.image, in: run.stack)
            let ending = refusal?.failed == nil ? "undone" : "refused"
            outcome =
                "\(change) was \(refusal == nil ? "interrupted" : ending) (\(failure)); the previous image is running"
            if refusal?.failed != nil, refusal?.reason == failure {
                tell("\(unit) \(outcome)", next: "trivet update \(unit)", at: now, isUrgent: run.isOwn)
            }
        } else {
            let withoutRoutes = isChecked ? "" : ", running but not health-checked"
            let requests = errors == 1 ? "1 failed request" : "\(errors) failed requests"
            outcome = change + (run.routes.isEmpty ? withoutRoutes : ", \(requests)")
            tell(
                "\(unit) was updated: \(outcome)",
                next: run.offer.link ?? "trivet update \(unit)",
                at: now,
                topic: .updated(unit: unit)
            )
        }
        let isLive = stranded == nil && run.failure == nil
        let isInterrupted = !isLive && stranded == nil && refusal(of: run.offer.image, in: run.stack) == nil
        if !isInterrupted || !requeue(run.offer.release, of: unit, now: now) {
            let advice: String = run.isStranded ? "; \(UpdateStatus.Last(run).advice(for: unit))" : ""
            settle(run.offer.release, as: isLive ? .live : .failed, outcome + advice, now: now)
        }
        run.outcome = outcome
        run.phase = .over
        run.known = []
        runs[unit] = run
    }
}
