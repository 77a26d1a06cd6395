package import Estate
import Planning

extension Estate {
    /// The host that somebody named.
    package func chosen(_ name: String) throws -> Host {
        guard let host = host(named: name) else {
            throw Failure.unknown("the estate has no host", [name], among: hosts.map(\.name))
        }
        return host
    }
}

extension Estate {
    /// The hosts that somebody named, in the order of the estate; all when there are no names.
    func chosen(_ names: [String]) throws -> [Host] {
        let unknown = names.filter { host(named: $0) == nil }
        guard unknown.isEmpty else {
            throw Failure.unknown("the estate has no host", unknown, among: hosts.map(\.name))
        }
        return names.isEmpty ? hosts : hosts.filter { names.contains($0.name) }
    }
}
