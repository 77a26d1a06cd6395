import Estate
package import FoundationEssentials

/// How updates begin and end.
extension UpdateMemory {
    /// The record of updates lives in a config of the Swarm, which holds 500 kB.
    private static let reasonLimit = 200
    /// For this many seconds after a failed update, the routes' errors are still those of the refused image.
    private static let taintedPeriod = 1200.0

    /// Announces an offer once, if the operator has to decide about it.
    package mutating func announce(_ candidate: UpdateCandidate, caution: String?, now: Date) {
        let unit = candidate.unit
        let offer = candidate.offer
        guard !offer.isTold, offers[unit.name]?.image == offer.image else { return }
        offers[unit.name]?.isTold = true
        guard caution != nil || unit.settings.policy == .notify,
            refusal(of: offer.image, in: unit.settings.stack) == nil
        else { return }
        tell(
            "\(unit.name) has a new image: \(caution ?? offer.change)",
            next: "trivet update \(unit.name) --now",
            at: now,
            topic: .offered(unit: unit.name)
        )
    }

    /// Records why an update could not begin. Only the first failure of an offer is announced.
    package mutating func postpone(_ unit: String, because cause: String, now: Date) {
        let reason = String(cause.prefix(Self.reasonLimit))
        if offers[unit]?.problem == nil {
            tell("\(unit) cannot be updated: \(reason)", next: "trivet update \(unit)", at: now)
        }
        offers[unit]?.isAsked = false
        offers[unit]?.problem = reason
        offers[unit]?.problemAt = now
    }

    /// The routes' errors before the last update, if that has just failed and a new count would include its errors.
    package func errorBaseline(of unit: String, now: Date) -> Int? {
        guard let last = runs[unit], last.failure != nil, now.timeIntervalSince(last.began) < Self.taintedPeriod else {
            return nil
        }
        return last.errorsBefore
    }

    /// Does nothing if another update has begun, or the image was refused, during the preparation.
    package mutating func begin(_ run: UpdateRun, of unit: String) {
        guard active.isEmpty, refusal(of: run.offer.image, in: run.stack) == nil else { return }
        runs[unit] = run
        offers[unit]?.isAsked = false
    }

    /// Whether the operator has already pushed a successor of the image that is on trial.
    package func isOutdated(_ run: UpdateRun, of unit: String) -> Bool {
        guard run.isOwn, let next = offers[unit] else { return false }
        return next.from == run.offer.image && refusal(of: next.image, in: run.stack) == nil
    }

    /// - Parameter tasks: the IDs of the unit's present tasks.
    /// - Returns: false when the order is about another image than the present one.
    package mutating func obey(_ order: UpdateOrder, for unit: UpdateUnit, tasks: [String]) -> Bool {
        let offer = order.verb == .back ? runs[unit.name]?.offer : offer(for: unit)
        guard offer?.image == order.image else { return false }
        switch order.verb {
        case .now:
            let refusal = refusal(of: order.image, in: unit.settings.stack)
            refusals.removeAll { $0 == refusal }
            offers[unit.name]?.isAsked = true
            offers[unit.name]?.problem = nil
        case .skip: refuse(order.image, in: unit.settings.stack, because: "\(order.who) skipped it")
        case .back: fail(unit.name, because: "\(order.who) went back", isSure: true, known: tasks, at: nil)
        }
        return true
    }

    /// Does nothing if the run has changed since it was judged, for example because the operator has asked for a rollback.
    package mutating func record(
        _ verdict: UpdateTrial.Verdict,
        on run: UpdateRun,
        of unit: String,
        tasks: [String],
        now: Date
    ) {
        guard runs[unit] == run else { return }
        switch verdict {
        case .passed(let errors, let hasHealthCheck): end(unit, errors: errors, isChecked: hasHealthCheck, now: now)
        case .rollBack(let reason, let isSure): fail(unit, because: reason, isSure: isSure, known: tasks, at: now)
        case .stranded(let reason): end(unit, stranded: reason, now: now)
        case .overtaken: runs[unit] = nil
        }
    }

    /// Starts the rollback.
    ///
    /// - Parameter isSure: whether the image itself has failed. Otherwise it is tried once more.
    package mutating func fail(_ unit: String, because reason: String, isSure: Bool, known: [String], at now: Date?) {
        guard var run = runs[unit] else { return }
        if isSure || run.offer.wasTried { refuse(run.offer.image, in: run.stack, because: reason, failed: now) }
        run.phase = .goingBack
        run.failure = String(reason.prefix(Self.reasonLimit))
        run.known = known
        run.outcome = nil
        run.isStranded = false
        run.offer.wasTried = true
        run.offer.isAsked = false
        runs[unit] = run
        if offers[unit] == nil || offers[unit]?.image == run.offer.image { offers[unit] = run.offer }
    }

    /// - Parameter stranded: the reason why the previous image does not run either.
    package mutating func end(
        _ unit: String,
        errors: Int = 0,
        isChecked: Bool = true,
        stranded: String? = nil,
        now: Date
    ) {
        guard var run = runs[unit], run.phase != .over else { return }
        let change = run.offer.change
        let outcome: String
        if let stranded {
            outcome = "\(change) failed, and the image before fails too: \(stranded.prefix(Self.reasonLimit))"
            let next = run.mark == nil ? "trivet logs \(unit)" : "trivet update back \(unit) --with-data"
            tell("\(unit) \(outcome)", next: next, at: now, isUrgent: true)
        } else if let failure = run.failure {
            let refusal = refusal(of: run.offer.image, in: run.stack)
            outcome = "\(change) was \(refusal == nil ? "interrupted" : "refused") (\(failure)); the image before runs"
            if refusal?.failed != nil, refusal?.reason == failure {
                tell("\(unit) \(outcome)", next: "trivet update \(unit)", at: now, isUrgent: run.isOwn)
            }
        } else {
            let withoutRoutes = isChecked ? "" : ", judged by running only"
            outcome = change + (run.routes.isEmpty ? withoutRoutes : ", \(errors) failed requests")
            tell(
                "\(unit) was updated: \(outcome)",
                next: run.offer.link ?? "trivet update \(unit)",
                at: now,
                topic: .updated(unit: unit)
            )
        }
        run.outcome = outcome
        run.phase = .over
        run.known = []
        run.isStranded = stranded != nil
        runs[unit] = run
    }
}
