import FoundationEssentials
import Hosts

extension HostFile {
    /// Decodes a JSON file. Returns nil if the file is missing or not valid.
    static func json<Value: Decodable>(_ type: Value.Type, at path: String) -> Value? {
        read(path).flatMap { try? JSONDecoder().decode(type, from: Data($0)) }
    }
}
