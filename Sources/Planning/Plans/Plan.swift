/// The changes that would make hosts match the estate; nothing else is ever done.
package struct Plan: Sendable, Equatable, Codable {
    package struct Step: Sendable, Equatable, Codable {
        /// The host it happens on; nil for the estate as a whole.
        package var host: String?
        package var system: SystemName
        package var resource: ResourceID
        package var change: Change
        /// Index of its stage in the blueprint.
        package var stage: Int
        /// The system whose cluster step must have succeeded before.
        package var needs: SystemName?

        package init(
            host: String?,
            system: SystemName,
            resource: ResourceID,
            change: Change,
            stage: Int,
            needs: SystemName? = nil
        ) {
            self.host = host
            self.system = system
            self.resource = resource
            self.change = change
            self.stage = stage
            self.needs = needs
        }

        /// Whether it belongs to a cluster step, whose summary says all.
        package var isOfCluster: Bool { resource.kind == "step" }
    }

    package var estate: String
    package var steps: [Step]
    /// Hosts that could not be seen, and why; nothing happens there.
    package var unseen: [Failure]
    /// Why this plan may not be applied as it is.
    package var obstacles: [Failure]
    /// Faults that the plan found and cannot repair. They do not stop it. Nil when there are none.
    package var warnings: [String]?

    package init(estate: String, steps: [Step], unseen: [Failure] = [], obstacles: [Failure] = []) {
        self.estate = estate
        self.steps = steps
        self.unseen = unseen
        self.obstacles = obstacles
    }

    package var isEmpty: Bool { steps.isEmpty }
}

extension Plan {
    /// Such as `Plan: 2 to create, 1 to restart.`
    package var summary: String {
        guard !isEmpty else {
            guard obstacles.isEmpty else { return "No plan can be made." }
            return unseen.isEmpty
                ? "Nothing to do: the hosts match the estate." : "Nothing to do, but a part could not be planned."
        }
        let counts = [Change.Action.create, .change, .restart, .reload, .remove].compactMap { action -> String? in
            let count = steps.count { $0.change.action == action }
            return count == 0 ? nil : "\(count) to \(action.rawValue)"
        }
        return "Plan: \(counts.joined(separator: ", "))."
    }
}
