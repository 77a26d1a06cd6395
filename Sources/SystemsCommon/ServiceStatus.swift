package import EngineTypes
package import FoundationEssentials

/// One Swarm service: how many of its tasks run, and what the last update did.
package struct ServiceStatus: Sendable, Equatable, Codable {
    /// What updates know of it.
    package struct Images: Sendable, Equatable, Codable {
        /// Such as `3.2.1 → 3.2.4`.
        package var new: String?
        package var link: String?
        /// Why the new one is not taken.
        package var refusal: String?
        package var canGoBack = false

        package init() {}

        package var words: String? { new.map { "\(refusal == nil ? "new" : "refused"): \($0)" } }
    }

    /// An unfinished data swap that keeps a service stopped.
    package struct Hold: Sendable, Equatable, Codable {
        /// Such as `the replacement of site_pages`.
        package var reason: String
        /// The command that finishes the swap if it was interrupted.
        package var command: String

        package init(reason: String, command: String) {
            self.reason = reason
            self.command = command
        }
    }

    package var id: String
    /// Empty for a service that belongs to no stack.
    package var stack: String
    /// Without the stack's name in front.
    package var service: String
    package var image: String
    package var running: Int
    package var desired: Int
    /// Docker's words: `updating`, `paused`, `completed`, `rollback_started`, `rollback_paused`, `rollback_completed`.
    package var update: Docker.UpdateState?
    package var updateMessage: String?
    package var updateEnd: Date?
    /// What the last failed task said.
    package var problem: String?
    /// The tasks that it has again when somebody resumes it; nil for one that is not paused.
    package var paused: Int?
    package var hold: Hold?
    /// `done` or `failed`, of a job that has ended.
    package var outcome: String?
    /// Nil where updates have nothing to say of it.
    package var images: Images?

    package init(
        id: String,
        stack: String,
        service: String,
        image: String,
        running: Int,
        desired: Int,
        update: Docker.UpdateState? = nil,
        updateMessage: String? = nil,
        updateEnd: Date? = nil,
        problem: String? = nil,
        paused: Int? = nil,
        hold: Hold? = nil
    ) {
        self.id = id
        self.stack = stack
        self.service = service
        self.image = image
        self.running = running
        self.desired = desired
        self.update = update
        self.updateMessage = updateMessage
        self.updateEnd = updateEnd
        self.problem = problem
        self.paused = paused
        self.hold = hold
    }

    /// As Swarm names it: `stack_service`.
    package var name: String { stack.isEmpty ? service : "\(stack)_\(service)" }

    package var isUpdating: Bool { update == .updating || update == .rollbackStarted }

    /// The last update did not get through.
    package var updateFailed: Bool {
        [.paused, .rollbackStarted, .rollbackPaused, .rollbackCompleted].contains(update)
    }
}

/// One host name that leads to a service.
package struct RouteStatus: Sendable, Equatable, Codable {
    package var host: String
    /// As Swarm names it: `stack_service`.
    package var service: String
    package var upstreams: Int
    package var problem: String?

    package init(host: String, service: String, upstreams: Int, problem: String? = nil) {
        self.host = host
        self.service = service
        self.upstreams = upstreams
        self.problem = problem
    }
}
