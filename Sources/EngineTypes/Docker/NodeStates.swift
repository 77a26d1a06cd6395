extension Docker {
    /// The state of a Swarm node. A new leader reports every node as `unknown` until that node contacts it.
    package enum NodeState: EngineState {
        case unknown, down, ready, disconnected
        case other(String)

        package static let known: [Self] = [.unknown, .down, .ready, .disconnected]

        package var name: String {
            switch self {
            case .unknown: "unknown"
            case .down: "down"
            case .ready: "ready"
            case .disconnected: "disconnected"
            case .other(let name): name
            }
        }
    }

    /// Whether a node takes new tasks, and whether it keeps those that it has.
    package enum Availability: EngineState {
        case active, pause, drain
        case other(String)

        package static let known: [Self] = [.active, .pause, .drain]

        package var name: String {
            switch self {
            case .active: "active"
            case .pause: "pause"
            case .drain: "drain"
            case .other(let name): name
            }
        }
    }

    /// Whether the other managers reach a manager.
    package enum Reachability: EngineState {
        case unknown, unreachable, reachable
        case other(String)

        package static let known: [Self] = [.unknown, .unreachable, .reachable]

        package var name: String {
            switch self {
            case .unknown: "unknown"
            case .unreachable: "unreachable"
            case .reachable: "reachable"
            case .other(let name): name
            }
        }
    }

    package enum NodeRole: EngineState {
        case manager, worker
        case other(String)

        package static let known: [Self] = [.manager, .worker]

        package var name: String {
            switch self {
            case .manager: "manager"
            case .worker: "worker"
            case .other(let name): name
            }
        }
    }

    /// A host's own view of its membership in a Swarm.
    package enum MembershipState: EngineState {
        case inactive, pending, active, error, locked
        case other(String)

        package static let known: [Self] = [.inactive, .pending, .active, .error, .locked]

        package var name: String {
            switch self {
            case .inactive: "inactive"
            case .pending: "pending"
            case .active: "active"
            case .error: "error"
            case .locked: "locked"
            case .other(let name): name
            }
        }
    }
}
