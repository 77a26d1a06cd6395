extension Ceph {
    /// The state of a CephFS metadata server (MDS). Only an active one serves clients.
    package enum MetadataServerState: EngineState {
        case active, standby, standbyReplay
        case other(String)

        package static let known: [Self] = [.active, .standby, .standbyReplay]

        package var name: String {
            switch self {
            case .active: "up:active"
            case .standby: "up:standby"
            case .standbyReplay: "up:standby-replay"
            case .other(let name): name
            }
        }
    }
}
