extension Cloudflare {
    /// A zone is active once its name servers are Cloudflare's.
    package enum ZoneState: EngineState {
        case initializing, pending, active, moved
        case other(String)

        package static let known: [Self] = [.initializing, .pending, .active, .moved]

        package var name: String {
            switch self {
            case .initializing: "initializing"
            case .pending: "pending"
            case .active: "active"
            case .moved: "moved"
            case .other(let name): name
            }
        }
    }
}
