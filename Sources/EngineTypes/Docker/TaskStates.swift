extension Docker {
    /// The actual or the desired state of a task.
    package enum TaskState: EngineState {
        case new, allocated, pending, assigned, accepted, preparing, ready, starting, running, complete, shutdown,
            failed, rejected, remove, orphaned
        case other(String)

        package static let known: [Self] = [
            .new, .allocated, .pending, .assigned, .accepted, .preparing, .ready, .starting, .running, .complete,
            .shutdown, .failed, .rejected, .remove, .orphaned,
        ]

        package var name: String {
            switch self {
            case .new: "new"
            case .allocated: "allocated"
            case .pending: "pending"
            case .assigned: "assigned"
            case .accepted: "accepted"
            case .preparing: "preparing"
            case .ready: "ready"
            case .starting: "starting"
            case .running: "running"
            case .complete: "complete"
            case .shutdown: "shutdown"
            case .failed: "failed"
            case .rejected: "rejected"
            case .remove: "remove"
            case .orphaned: "orphaned"
            case .other(let name): name
            }
        }
    }

    /// The state of a service's last update.
    package enum UpdateState: EngineState {
        case updating, paused, completed, rollbackStarted, rollbackPaused, rollbackCompleted
        case other(String)

        package static let known: [Self] = [
            .updating, .paused, .completed, .rollbackStarted, .rollbackPaused, .rollbackCompleted,
        ]

        package var name: String {
            switch self {
            case .updating: "updating"
            case .paused: "paused"
            case .completed: "completed"
            case .rollbackStarted: "rollback_started"
            case .rollbackPaused: "rollback_paused"
            case .rollbackCompleted: "rollback_completed"
            case .other(let name): name
            }
        }

        package var isRollback: Bool { [.rollbackStarted, .rollbackPaused, .rollbackCompleted].contains(self) }
    }

    package enum ContainerState: EngineState {
        case created, running, paused, restarting, removing, exited, dead
        case other(String)

        package static let known: [Self] = [.created, .running, .paused, .restarting, .removing, .exited, .dead]

        package var name: String {
            switch self {
            case .created: "created"
            case .running: "running"
            case .paused: "paused"
            case .restarting: "restarting"
            case .removing: "removing"
            case .exited: "exited"
            case .dead: "dead"
            case .other(let name): name
            }
        }
    }

    /// The result of a container's health check.
    package enum Health: EngineState {
        case starting, healthy, unhealthy
        case other(String)

        package static let known: [Self] = [.starting, .healthy, .unhealthy]

        package var name: String {
            switch self {
            case .starting: "starting"
            case .healthy: "healthy"
            case .unhealthy: "unhealthy"
            case .other(let name): name
            }
        }
    }
}
