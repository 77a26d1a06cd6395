package import EngineTypes

extension Hetzner {
    /// The `status` of a server, an image or an action.
    package enum Status: EngineState {
        case running, off, available, error
        case other(String)

        package static let known: [Self] = [.running, .off, .available, .error]

        package var name: String {
            switch self {
            case .running: "running"
            case .off: "off"
            case .available: "available"
            case .error: "error"
            case .other(let name): name
            }
        }

        package init(of object: JSONValue) { self.init(name: object["status"].text ?? "") }
    }
}
