import Estate
import Planning

/// Finds a provider's firewall between the hosts of an estate without WireGuard, before a new host is changed.
struct PrivateNetworkCheck: ClusterStep {
    struct State: Sendable {
        var paths: MeshPaths
        /// The pairs of hosts between which a TCP connection gets no response.
        var silent: [String]
    }

    private static let swarmPort = 2377

    private let members: [MeshMember]

    var subject: String { "the private network" }
    var hint: String { MeshPaths.Carrier.overlay.remedy }

    init(_ hosts: [Host]) {
        members = hosts.map { MeshMember(host: $0.name, address: $0.address, endpoint: $0.address) }
    }

    func observe(_ hosts: any HostAccess) async -> State {
        // The firewall's own check explains an address that a host does not have.
        let present = members.filter { hosts.facts(of: $0.host)?.interface(with: $0.address) != nil }
        let newcomers = present.filter { hosts.facts(of: $0.host)?.manifest.isEmpty == true }
        guard !newcomers.isEmpty else { return State(paths: MeshPaths(), silent: []) }
        async let paths = MeshPaths.measure(.overlay, among: present, newcomers: Set(newcomers.map(\.host)), hosts)
        let silent = await hosts.each(present.map(\.host)) { host -> [String] in
            var silent: [String] = []
            for target in newcomers where target.host != host {
                // Nothing listens yet, so an open path refuses the connection, and a firewall lets it time out.
                let connect = ["3", "bash", "-c", #": < "/dev/tcp/$0/$1""#, target.address, "\(Self.swarmPort)"]
                let result = try await hosts.run(Command("timeout", connect), on: host)
                if result.status == 124 { silent.append("from \(host) to \(target.host) (\(target.address))") }
            }
            return silent
        }
        return State(paths: await paths, silent: silent.byHost.values.joined().sorted())
    }

    func decide(_ state: State) -> Decision<MeshStep.Action> {
        var decision = Decision<MeshStep.Action>([])
        decision.obstacles =
            state.paths.obstacles
            + state.silent.map {
                Failure(.refused, "no connection to TCP port \(Self.swarmPort) passes \($0)", next: hint)
            }
        decision.warnings = state.paths.warnings
        return decision
    }

    /// The check has no actions.
    func perform(_ action: MeshStep.Action, _ state: State, _ work: StepContext) {}
}
