package import Planning
package import Systems

extension EstateVolumes {
    /// The one volume that the operator means.
    ///
    /// - Parameter report: is told of silent hosts when there is no such volume.
    package func find(_ name: String, host: String?, report: (String) -> Void) throws -> VolumeStatus {
        let found = volumes.filter { $0.name == name && (host == nil || $0.host == nil || $0.host == host) }
        guard found.count < 2 else { throw Self.ambiguity(name, found.compactMap(\.host)) }
        if let one = found.first { return one }
        for (host, reason) in missing.sorted(by: { $0.key < $1.key }) { report("\(host) does not answer: \(reason)") }
        let place = host.map { "on \($0) " } ?? ""
        let known = Set(volumes.map(\.name)).sorted()
        throw Failure.unknown("there is \(place)no volume", [name], among: known, listing: "trivet volume list")
    }

    package static func ambiguity(_ name: String, _ hosts: [String]) -> Failure {
        let hosts = Set(hosts).sorted()
        return Failure(
            .invalid,
            "each of \(hosts.joined(separator: ", ")) has a volume \(name) of its own",
            next: "say which: --host \(hosts.first ?? "NAME")"
        )
    }
}
