import Estate
package import Planning

/// A host of the WireGuard mesh.
package struct MeshMember: Sendable, Equatable {
    var host: String
    var address: String
    /// The address at which the host's WireGuard listens.
    var endpoint: String
}

/// Gives every host the public keys of the others, and waits until they are connected.
package struct MeshStep: ClusterStep {
    package struct State: Sendable {
        /// The state of each reachable host, by name.
        var hosts: [String: HostMesh]
        /// The paths to hosts that are about to join.
        var paths = MeshPaths()
        var failures: [Failure] = []
    }

    package struct Action: ClusterAction, Equatable {
        var target: String
        var details: [String]

        package var host: String? { target }
        package var changesCluster: Bool { false }
        package var id: String { "set-peers \(target)" }
        package var change: Change { Change(.change, "load the WireGuard keys", details: details) }
    }

    let members: [MeshMember]

    package var subject: String { "the WireGuard mesh" }
    package var hint: String { "\(MeshPaths.Carrier.wireGuard.remedy), then run `trivet apply` again" }
    package var stallTimeout: Duration { .seconds(30) }
    package var isPrerequisite: Bool { true }

    package func observe(_ hosts: any HostAccess) async -> State {
        let read = await hosts.each { host in
            HostMesh(
                lines: try await hosts.run(MeshCommands.state, on: host, "reading WireGuard's state failed", next: hint)
                    .lines
            )
        }
        let newcomers = Set(read.byHost.filter { $0.value.key == nil }.keys)
        let reachable = members.filter { read.byHost[$0.host] != nil }
        let paths = await MeshPaths.measure(.wireGuard, among: reachable, newcomers: newcomers, hosts)
        return State(hosts: read.byHost, paths: paths, failures: read.failures)
    }

    package func decide(_ state: State) -> Decision<Action> {
        var decision = Decision(members.compactMap { action(for: $0, state) })
        let silent = unconnectedPairs(state)
        if decision.actions.isEmpty, !silent.isEmpty {
            decision.waiting = "a handshake between \(silent.joined(separator: ", "))"
            decision.warnings = silent.map {
                "WireGuard does not connect \($0): \(MeshPaths.Carrier.wireGuard.remedy)."
            }
        }
        decision.refusals = state.failures
        decision.obstacles = state.paths.obstacles + sharedKeys(state)
        decision.warnings += state.paths.warnings
        return decision
    }

    package func perform(_ action: Action, _ state: State, _ work: StepContext) async throws {
        let next = "read `journalctl -u \(MeshSystem.unit)` on the host, then run `trivet apply` again"
        let command = MeshCommands.setPeers(peersFile(of: action.target, state), rotates: mayRotate(state))
        try await work.hosts.run(command, on: action.target, "loading the WireGuard keys failed", next: next)
    }

    /// A host that misses a new key would be cut off when it returns, so new keys wait until all hosts respond.
    private func mayRotate(_ state: State) -> Bool { members.allSatisfy { state.hosts[$0.host] != nil } }

    /// Returns a member's key. An unreachable host keeps the key that the others know.
    private func key(of member: MeshMember, _ state: State) -> String? {
        if let own = state.hosts[member.host] { return mayRotate(state) ? own.nextKey ?? own.key : own.key }
        return members.lazy.compactMap { state.hosts[$0.host]?.peers[member.address]?.key }.first
    }

    private func action(for member: MeshMember, _ state: State) -> Action? {
        guard let own = state.hosts[member.host] else { return nil }
        let others = members.filter { $0 != member }
        var details: [String] = own.nextKey != nil && mayRotate(state) ? ["it gets a new key"] : []
        for other in others {
            let (wanted, loaded) = (key(of: other, state), own.peers[other.address]?.key)
            let isKeyToCome = wanted == nil && state.hosts[other.host] != nil
            guard isKeyToCome || wanted != loaded else { continue }
            details.append(loaded == nil ? "\(other.host) joins" : "\(other.host) has a new key")
        }
        let gone = own.peers.keys.filter { address in !others.contains { $0.address == address } }
        details += gone.sorted().map { "\($0) has left" }
        let isCurrent = own.saved == peersFile(of: member.host, state) && own.runningKey == own.key
        return details.isEmpty && isCurrent ? nil : Action(target: member.host, details: details)
    }

    /// Renders a host's peers. The keepalive makes a rebooted host start a handshake at once.
    func peersFile(of host: String, _ state: State) -> String {
        members.filter { $0.host != host }.compactMap { peer -> String? in
            guard let key = key(of: peer, state) else { return nil }
            let place = IPv6Range.isAddress(peer.endpoint) ? "[\(peer.endpoint)]" : peer.endpoint
            return """
                [Peer]
                # \(peer.host)
                PublicKey = \(key)
                AllowedIPs = \(peer.address)/32
                Endpoint = \(place):\(Mesh.port)
                PersistentKeepalive = 10

                """
        }.joined()
    }

    /// Returns the pairs of reachable hosts without a session, such as `kestrel and merlin`.
    private func unconnectedPairs(_ state: State) -> [String] {
        func reaches(_ one: MeshMember, _ other: MeshMember) -> Bool {
            state.hosts[one.host]?.peers[other.address]?.isConnected ?? false
        }
        return members.filter { state.hosts[$0.host] != nil }.pairs
            .filter { !reaches($0, $1) || !reaches($1, $0) }.map { "\($0.host) and \($1.host)" }
    }

    /// Finds hosts that were cloned from one disk. WireGuard would silently treat them as one peer.
    private func sharedKeys(_ state: State) -> [Failure] {
        members.pairs.compactMap { one, other in
            guard let shared = state.hosts[other.host]?.key, shared == state.hosts[one.host]?.key else {
                return nil
            }
            return Failure(
                .refused,
                "the host has the same WireGuard key as \(one.host), so it may be a copy of that server",
                host: other.host,
                next: "reinstall it from the provider's image of Debian"
            )
        }
    }
}

extension [MeshMember] {
    /// Every two members, once.
    var pairs: [(MeshMember, MeshMember)] {
        enumerated().flatMap { index, one in dropFirst(index + 1).map { (one, $0) } }
    }
}
