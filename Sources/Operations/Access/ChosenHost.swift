import Estate
import Planning

extension Estate {
    /// The host that somebody named.
    func chosen(_ name: String) throws -> Host {
        guard let host = host(named: name) else {
            throw Failure.unknown("the estate has no host", [name], among: hosts.map(\.name))
        }
        return host
    }
}
