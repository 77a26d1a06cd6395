import EngineTypes
package import Estate
package import FoundationEssentials

/// The update status of services that share an image, as shown by `trivet update`.
package struct UpdateStatus: Sendable, Equatable, Codable {
    package enum State: String, Sendable, Codable {
        case current, waiting, refused, updating, unknown
        /// The running tag has no new image, but the registry has a higher tag of the same form.
        case outdated
        /// The running tag has no new image, and it is unknown whether the registry has a higher tag.
        case unchecked
    }

    package struct New: Sendable, Equatable, Codable {
        package var image: String
        package var change: String
        package var since: Date
        package var link: String?
        /// The reason why the update needs the operator's approval.
        package var caution: String?
        package var isAsked: Bool
        /// The result of the update's rehearsal on a copy, once there is one.
        package var rehearsal: String?
    }

    package struct Last: Sendable, Equatable, Codable {
        package var began: Date
        package var from: String
        package var to: String
        /// A description of the result, or nil while the update is in progress.
        package var outcome: String?
        package var isUndone: Bool
        package var isStranded: Bool
        /// Whether the application responded when the rollback failed. It is nil unless the rollback failed.
        package var responds: Bool?
        package var mark: RestorePoint?
    }

    package var name: String
    package var stack: String
    package var services: [String]
    package var policy: UpdatePolicy
    package var image: String
    package var state = State.current
    /// An explanation of `state`, for display.
    package var reason: String?
    package var new: New?
    /// The registry's highest tag of the same form, if only a new `image` line leads there.
    package var higherTag: String?
    /// Whether ``higherTag`` is a new major version.
    package var isHigherMajor: Bool?
    /// The highest tag of the running major version, if ``higherTag`` is a new one.
    package var higherMinorTag: String?
    /// The most recent update, or nil if a different image has been deployed since.
    package var last: Last?

    package init(name: String, stack: String, services: [String], policy: UpdatePolicy, image: String) {
        self.name = name
        self.stack = stack
        self.services = services
        self.policy = policy
        self.image = image
    }

    /// Builds the update status of a group of services that share an image.
    ///
    /// - Parameters:
    ///   - problem: the reason why the registry check failed.
    ///   - progress: the progress message of the running update.
    package init(_ unit: UpdateUnit, _ choice: UpdateChoice, problem: String?, progress: String?) {
        name = unit.name
        stack = unit.settings.stack
        services = unit.services.map(\.spec.name)
        policy = unit.settings.policy
        image = unit.image
        if let problem {
            state = .unknown
            reason = problem
        }
        let run = choice.memory.runs[name]
        let active = choice.memory.active[name]
        if let offer = active?.offer ?? choice.memory.offer(for: unit) {
            new = New(
                image: offer.image,
                change: offer.change,
                since: offer.since,
                link: offer.link,
                caution: choice.caution(unit, offer),
                isAsked: offer.isAsked,
                rehearsal: offer.trial?.result
            )
            state = choice.memory.refusal(of: offer.image, in: stack) == nil ? .waiting : .refused
            reason = choice.reason(unit, offer) ?? problem ?? "this update is ready to run"
            if let failed = offer.problem, failed != reason { reason = "\(failed); \(reason ?? "")" }
        }
        if active != nil || progress != nil {
            state = .updating
            reason = progress
        }
        guard let run, [run.offer.from, run.offer.image].contains(image) else { return }
        last = Last(run)
    }
}

extension UpdateStatus.Last {
    init(_ run: UpdateRun) {
        self.init(
            began: run.began,
            from: run.offer.from,
            to: run.offer.image,
            outcome: run.outcome,
            isUndone: run.failure != nil,
            isStranded: run.isStranded,
            responds: run.responds,
            mark: run.mark
        )
    }

    /// The next step after a failed update. Restoring data discards recent writes, so it is never advised for an
    /// application that responds.
    package func advice(for unit: String) -> String {
        guard isStranded, responds != true, mark != nil else { return "trivet logs \(unit)" }
        let restore = "trivet update rollback \(unit) --with-data"
        return "read `trivet logs \(unit)`. If the application stays down, restore its data with `\(restore)`"
    }
}

/// The operator's request to run, skip or roll back an image update.
package struct ImageUpdateRequest: Sendable, Codable {
    package enum Verb: String, Sendable, Codable { case now, skip, back }

    package var verb: Verb
    package var unit: String
    /// The new image that the operator was shown. The request is rejected if it has changed since.
    package var image: String
    package var who: String

    package init(_ verb: Verb, unit: String, image: String, who: String) {
        self.verb = verb
        self.unit = unit
        self.image = image
        self.who = who
    }
}

extension UpdateStatus.New {
    package init(image: String, change: String, since: Date) {
        self.init(image: image, change: change, since: since, link: nil, caution: nil, isAsked: false)
    }
}
