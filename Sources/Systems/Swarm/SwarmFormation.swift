package import Planning

/// Computes the actions that make the Swarm's membership and settings match the estate. It uses only the observed
/// state, never a record of earlier runs.
package struct SwarmFormation: Sendable {
    package var goal: SwarmGoal

    package enum Action: ClusterAction, Equatable {
        case initialize(host: String)
        case join(host: String, via: String, manager: Bool)
        case promote(node: String, host: String, via: String)
        case demote(node: String, host: String, via: String)
        case configure(via: String)
        /// Removes the node of a host that has left the estate, or a stale node of a host that has rejoined.
        case remove(node: String, name: String, manager: Bool, alive: Bool, via: String)
    }

    /// Returns the remaining actions in order, or the failure that prevents all of them.
    package func actions(seen: [String: HostSwarm]) -> Result<[Action], Failure> {
        if let obstacle = obstacle(seen) { return .failure(obstacle) }
        let members = joinedHosts(seen)
        let ready = goal.members.filter { seen[$0.host] == .inactive }
        guard let lead = members.first(where: { $0.state.nodes != nil }), let nodes = lead.state.nodes else {
            guard let first = ready.first(where: \.manager) ?? ready.first else { return .success([]) }
            return .success(bootstrap(on: first, others: ready.filter { $0 != first }))
        }
        let gone = departed(members.map(\.state.node), nodes: nodes, seen: seen, via: lead.host)
        // Remove dead nodes before any host joins. A dead manager still counts towards the quorum's size, so a failed
        // join could cost the Swarm its quorum.
        var actions = gone.filter { !$0.removesLiveNode }
        actions += ready.map { .join(host: $0.host, via: lead.host, manager: $0.manager) }
        actions += roles(members, nodes: nodes, via: lead.host)
        actions += gone.filter(\.removesLiveNode)
        if lead.state.heartbeat != goal.heartbeat || lead.state.taskHistory != goal.taskHistory {
            actions.append(.configure(via: lead.host))
        }
        return .success(actions)
    }

    /// A host of the estate that is a member of a Swarm.
    private struct JoinedHost {
        var wanted: SwarmGoal.Member
        var state: SwarmMember

        var host: String { wanted.host }
    }

    private func joinedHosts(_ seen: [String: HostSwarm]) -> [JoinedHost] {
        goal.members.compactMap { member in seen[member.host]?.member.map { JoinedHost(wanted: member, state: $0) } }
    }

    private func bootstrap(on first: SwarmGoal.Member, others: [SwarmGoal.Member]) -> [Action] {
        [.initialize(host: first.host)] + others.map { .join(host: $0.host, via: first.host, manager: $0.manager) }
    }

    /// Returns the role changes. Promotions come before demotions, so that the number of managers never dips.
    private func roles(_ members: [JoinedHost], nodes: [SwarmNode], via: String) -> [Action] {
        func node(_ id: String) -> SwarmNode? { nodes.first { $0.id == id } }
        let promoted: [Action] = members.compactMap { member in
            guard member.wanted.manager, let node = node(member.state.node), !node.manager else { return nil }
            return .promote(node: node.id, host: member.host, via: via)
        }
        let demoted: [Action] = members.compactMap { member in
            guard !member.wanted.manager, let node = node(member.state.node), node.manager, member.host != via else {
                return nil
            }
            return .demote(node: node.id, host: member.host, via: via)
        }
        return promoted + demoted
    }

    /// Returns removals for the nodes that belong to no host of the estate. A node is kept if it may belong to an
    /// unreachable host.
    private func departed(_ known: [String], nodes: [SwarmNode], seen: [String: HostSwarm], via: String) -> [Action] {
        let unseen = goal.members.filter { seen[$0.host] == nil || seen[$0.host] == .noEngine(hasState: true) }
        return nodes.filter { !known.contains($0.id) }.compactMap { node in
            let mayBeUnseen = unseen.contains { $0.host == node.name }
            guard !mayBeUnseen, unseen.isEmpty || !node.ready else { return nil }
            return .remove(node: node.id, name: node.name, manager: node.manager, alive: node.ready, via: via)
        }
    }

    /// Returns a problem with the Swarm that the operator must fix manually, or nil.
    private func obstacle(_ seen: [String: HostSwarm]) -> Failure? {
        for member in goal.members {
            if case .broken(let words)? = seen[member.host] {
                return Failure(
                    .refused,
                    "Docker's Swarm state is broken on this host",
                    host: member.host,
                    words: words,
                    next:
                        "read `journalctl -u docker` on the host; `docker swarm leave --force` there lets it join again"
                )
            }
        }
        let members = joinedHosts(seen)
        if let failure = foreignSwarmFailure(members) ?? unreachable(members) { return failure }
        if !members.isEmpty, members.allSatisfy({ $0.state.nodes == nil }) { return noQuorum(members, seen) }
        let unseen = goal.members.filter { seen[$0.host] == nil || seen[$0.host] == .noEngine(hasState: true) }.map(
            \.host
        )
        if members.isEmpty, !unseen.isEmpty {
            return Failure(
                .unreachable,
                "a Swarm may already exist on \(unseen.joined(separator: ", ")), which cannot be reached, so Trivet will not create a second one",
                next:
                    "bring \(unseen.joined(separator: ", ")) back, or remove it from the estate file, then run `trivet apply` again"
            )
        }
        return nil
    }

    private func foreignSwarmFailure(_ members: [JoinedHost]) -> Failure? {
        let clusters = Set(members.compactMap(\.state.cluster))
        guard clusters.count > 1, let main = members.first(where: { $0.state.nodes != nil })?.state.cluster else {
            return nil
        }
        let other = members.first { $0.state.cluster != nil && $0.state.cluster != main }?.host ?? ""
        return Failure(
            .refused,
            "the host is in a different Swarm from the other hosts",
            host: other,
            next: "if that Swarm is not needed, run `docker swarm leave --force` on the host, then `trivet apply`"
        )
    }

    /// Rejects adding hosts to a Swarm that still advertises 127.0.0.1.
    private func unreachable(_ members: [JoinedHost]) -> Failure? {
        guard goal.members.count > 1, !goal.expectsNewAddress,
            let host = members.first(where: { $0.state.address == "127.0.0.1" })?.host
        else { return nil }
        return Failure(
            .refused,
            "its Swarm listens on 127.0.0.1, so no other host can join",
            host: host,
            next: "run `trivet apply` for the whole estate, which gives the Swarm its private address"
        )
    }

    private func noQuorum(_ members: [JoinedHost], _ seen: [String: HostSwarm]) -> Failure {
        let managers = members.filter(\.state.manager).map(\.host)
        let missing = goal.members.filter { seen[$0.host]?.member == nil }.map(\.host)
        return Failure(
            .refused,
            "the Swarm has no leader: of its managers, only \(managers.joined(separator: ", ")) can be reached",
            next: missing.isEmpty
                ? "wait for the election (20 s), then run the same command again"
                : "start \(missing.joined(separator: ", ")); until then, containers keep running but cannot be changed"
        )
    }
}

extension SwarmFormation.Action {
    /// Always nil, because these actions apply to the whole Swarm. ``change`` names the affected host.
    package var host: String? { nil }
    package var changesCluster: Bool { true }

    package var id: String {
        switch self {
        case .initialize(let host): "initialize \(host)"
        case .join(let host, _, _): "join \(host)"
        case .promote(_, let host, _): "promote \(host)"
        case .demote(_, let host, _): "demote \(host)"
        case .configure: "configure"
        case .remove(let node, _, _, _, _): "remove \(node)"
        }
    }

    fileprivate var removesLiveNode: Bool { if case .remove(_, _, _, let alive, _) = self { alive } else { false } }

    /// The description of this action in the plan.
    package var change: Change {
        switch self {
        case .initialize(let host): Change(.create, "form a Swarm on \(host)")
        case .join(let host, _, let manager): Change(.create, "\(host) joins as \(manager ? "manager" : "worker")")
        case .promote(_, let host, _): Change(.change, "\(host) becomes a manager")
        case .demote(_, let host, _): Change(.change, "\(host) becomes a worker")
        case .configure: Change(.change, "set the heartbeat period and task history limit of the Swarm")
        case .remove(_, let name, _, let alive, _):
            Change(
                .remove,
                "remove the node \(name) from the Swarm",
                details: [
                    alive ? "it has left the estate" : "it is down and no longer belongs to a host of the estate"
                ],
                caution: alive ? "its containers move to other hosts" : nil
            )
        }
    }
}
