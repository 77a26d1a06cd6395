package import Planning
package import Systems

extension EstateVolumes {
    /// Finds the volume with this name, and throws if there is none or more than one.
    ///
    /// - Parameter report: receives a message for each host that did not respond, if the volume was not found.
    package func find(_ name: String, host: String?, report: (String) -> Void) throws -> VolumeStatus {
        let found = volumes.filter { $0.name == name && (host == nil || $0.host == nil || $0.host == host) }
        guard found.count < 2 else { throw Self.ambiguity(name, found.compactMap(\.host)) }
        if let one = found.first { return one }
        for (host, reason) in missing.sorted(by: { $0.key < $1.key }) { report("\(host) does not respond: \(reason)") }
        let place = host.map { "\($0) has" } ?? "there is"
        let known = Set(volumes.map(\.name)).sorted()
        throw Failure.unknown("\(place) no volume", [name], among: known, listing: "trivet volume list")
    }

    package static func ambiguity(_ name: String, _ hosts: [String]) -> Failure {
        let hosts = Set(hosts).sorted()
        return Failure(
            .invalid,
            "each of \(hosts.joined(separator: ", ")) has a volume \(name) of its own",
            next: "choose one with --host \(hosts.first ?? "NAME")"
        )
    }
}
