import Estate
import FoundationEssentials
import Planning

/// A request to exchange UDP packets with other hosts, which receive the same request at the same time.
package struct PathProbe: Sendable, Codable {
    package struct Path: Sendable, Equatable, Codable {
        /// The shortest round trip.
        package var microseconds: Int
        /// Whether a packet of WireGuard's largest size returned.
        package var carriesLargePackets: Bool
        /// The address from which the target has responded.
        package var source: String?

        package init(microseconds: Int, carriesLargePackets: Bool, source: String?) {
            self.source = source
            self.microseconds = microseconds
            self.carriesLargePackets = carriesLargePackets
        }
    }

    /// Identifies the packets of this probe. A host ignores all others.
    package var token: String
    package var targets: [String]
    package var port: Int
    /// Whether the host uses that port, so that the others can reach it.
    package var listens: Bool
    package var isIPv6: Bool
}

/// The results of a UDP test between the hosts, which runs before a new host joins the estate.
struct MeshPaths: Sendable {
    /// The UDP traffic that carries the connections between hosts.
    enum Carrier: Sendable {
        case wireGuard, overlay

        var port: Int { self == .wireGuard ? Mesh.port : 4789 }
        var remedy: String {
            self == .wireGuard
                ? "allow UDP port \(port) between the hosts in your provider's firewall"
                : "allow all TCP and UDP traffic between the hosts' private addresses in your provider's firewall"
        }
    }

    struct Pair: Sendable {
        var names: String
        /// The better direction, or nil if no packet returned.
        var path: PathProbe.Path?
        /// Whether both hosts used the carrier's port, so that firewalls treated the packets like its own.
        var isExact: Bool
    }

    /// The longest round trip in microseconds that gets no warning. Data centres in one region stay below it.
    private static let nearby = 5000

    var carrier = Carrier.wireGuard
    var pairs: [Pair] = []
    var failures: [Failure] = []

    /// Probes the paths to the newcomers. One that already has Trivet's firewall can only send.
    static func measure(
        _ carrier: Carrier,
        among members: [MeshMember],
        newcomers: Set<String>,
        _ hosts: any HostAccess
    ) async -> MeshPaths {
        let listeners = newcomers.filter { host in
            hosts.facts(of: host)?.manifest.contains { $0.resource.kind == Firewall.kind } == false
        }
        let tested = members.pairs.filter { listeners.contains($0.host) || listeners.contains($1.host) }
        guard !tested.isEmpty else { return MeshPaths() }
        let token = UUID().uuidString
        let isIPv6 = members.contains { IPv6Range.isAddress($0.endpoint) }
        let answers = await hosts.each(members.map(\.host)) { host -> [String: PathProbe.Path] in
            let targets = members.filter { $0.host != host && listeners.contains($0.host) }.map(\.endpoint)
            let probe = PathProbe(
                token: token,
                targets: targets,
                port: carrier.port,
                listens: listeners.contains(host),
                isIPv6: isIPv6
            )
            let body = String(decoding: try JSONEncoder().encode(probe), as: UTF8.self)
            let answer = try await hosts.agent(AgentRequest("GET", "", body: body, to: .paths), on: host, within: 20)
            return try JSONDecoder().decode([String: PathProbe.Path].self, from: Data(answer.utf8))
        }
        guard answers.failures.isEmpty else { return MeshPaths(failures: answers.failures) }
        let pairs = tested.map { one, other in
            let found = [answers.byHost[one.host]?[other.endpoint], answers.byHost[other.host]?[one.endpoint]]
            return Pair(
                names: "\(one.host) (\(one.endpoint)) and \(other.host) (\(other.endpoint))",
                path: found.compactMap(\.self).min { $0.microseconds < $1.microseconds },
                isExact: listeners.contains(one.host) && listeners.contains(other.host)
            )
        }
        let strays = members.compactMap { member in
            let sources = answers.byHost.values.compactMap { $0[member.endpoint]?.source }
            return sources.first { $0 != member.endpoint }.map { strayPackets(of: member, from: $0) }
        }
        return MeshPaths(carrier: carrier, pairs: pairs, failures: strays)
    }

    /// The other hosts' firewalls would drop the packets of a host whose public address is a second or floating one.
    private static func strayPackets(of member: MeshMember, from source: String) -> Failure {
        Failure(
            .invalid,
            "the host sends its packets from \(source), but the other hosts expect \(member.endpoint)",
            host: member.host,
            next: AddressRange.privateNetworks.contains { $0.contains(member.endpoint) }
                ? "use \(source) in place of \(member.endpoint) in the estate file"
                : "list \(source) first under the host's `public`"
        )
    }

    var obstacles: [Failure] {
        let blocked = pairs.filter { $0.path == nil && $0.isExact }.map {
            Failure(.refused, "no UDP packet passes between \($0.names)", next: carrier.remedy)
        }
        let narrow = pairs.filter { carrier == .wireGuard && $0.path?.carriesLargePackets == false }.map {
            Failure(
                .refused,
                "large UDP packets are lost between \($0.names), so connections through WireGuard would hang",
                next: "ask your provider for a path that carries packets of 1,420 bytes, or use servers in one location"
            )
        }
        return failures + blocked + narrow
    }

    var warnings: [String] {
        let doubtful = pairs.filter { $0.path == nil && !$0.isExact }.map {
            "No UDP packet passed between \($0.names). If the apply cannot connect them either, \(carrier.remedy)."
        }
        let farthest = pairs.compactMap { pair in pair.path.map { (names: pair.names, time: $0.microseconds) } }
            .max { $0.time < $1.time }
        guard let farthest, farthest.time > Self.nearby else { return doubtful }
        return doubtful + [
            "A round trip between \(farthest.names) takes \(farthest.time / 1000) ms. Every database commit and every fsync "
                + "on a volume waits for it, so one writer gets at most \(1_000_000 / farthest.time) of them a second. "
                + "Rent the servers in one location."
        ]
    }
}
