import EngineTypes
import Escaping
import FoundationEssentials
import Planning

/// The file from which Docker takes the host's Swarm addresses when it starts.
package enum SwarmStateFile {
    package static let directory = "/var/lib/docker/swarm"
    package static let port = 2377
    private static let path = "\(directory)/docker-state.json"

    private static var content: JSONValue? {
        HostFile.read(path).flatMap { try? JSONDecoder().decode(JSONValue.self, from: Data($0)) }
    }

    /// The address that the host advertises, or nil if it is in no Swarm.
    static var address: String? { content?["AdvertiseAddr"].text?.bytes(before: ":") }

    package static func setAddress(_ address: String) throws {
        guard var state = content else {
            throw Failure(.failed, "\(path) cannot be read", next: "check `docker info` on the host")
        }
        state["LocalAddr"] = .string(address)
        for key in ["ListenAddr", "AdvertiseAddr"] { state[key] = .string("\(address):\(port)") }
        try HostFile.write(path, Array(try JSONEncoder().encode(state)), mode: "0600")
    }
}
