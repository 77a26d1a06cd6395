package import Estate
import Planning

extension Estate {
    /// Returns the host with this name, or throws an error for the operator if there is none.
    package func chosen(_ name: String) throws -> Host { try chosen([name])[0] }

    /// Returns the named hosts in the estate's order, or all hosts if `names` is empty.
    func chosen(_ names: [String]) throws -> [Host] {
        let unknown = names.filter { host(named: $0) == nil }
        guard unknown.isEmpty else {
            throw Failure.unknown("the estate has no host", unknown, among: hosts.map(\.name))
        }
        return names.isEmpty ? hosts : hosts.filter { names.contains($0.name) }
    }
}
