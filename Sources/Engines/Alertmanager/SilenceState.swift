import EngineTypes

extension Alertmanager {
    package enum SilenceState: EngineState {
        case pending, active, expired
        case other(String)

        package static let known: [Self] = [.pending, .active, .expired]

        package var name: String {
            switch self {
            case .pending: "pending"
            case .active: "active"
            case .expired: "expired"
            case .other(let name): name
            }
        }
    }
}
