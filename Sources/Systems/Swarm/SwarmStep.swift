import EngineTypes
package import Planning

/// Forms the Swarm by performing the actions that ``SwarmFormation`` computes.
package struct SwarmStep: ClusterStep {
    package let goal: SwarmGoal

    package init(_ goal: SwarmGoal) { self.goal = goal }

    package var subject: String { "the Swarm" }
    package var hint: String { "see `docker node ls` on a manager, then run `trivet apply` again" }

    package func observe(_ hosts: any HostAccess) async -> [String: HostSwarm] { await SwarmState.read(hosts) }

    package func decide(_ seen: [String: HostSwarm]) -> Decision<SwarmFormation.Action> {
        switch SwarmFormation(goal: goal).actions(seen: seen) {
        case .success(let actions): Decision(actions)
        case .failure(let failure): Decision(failure: failure)
        }
    }

    /// Predicts the state after the earlier plan steps have installed Docker on the hosts that lack it.
    package func expecting(_ steps: [Plan.Step], in state: [String: HostSwarm]) -> [String: HostSwarm] {
        state.mapValues(\.onceRunning)
    }

    package func perform(_ action: SwarmFormation.Action, _ seen: [String: HostSwarm], _ work: StepContext) async throws
    {
        try await SwarmWork(goal: goal, hosts: work.hosts).perform(action)
    }
}

/// The Swarm as the hosts' Docker engines see it.
package enum SwarmState {
    /// Reads each host's Swarm membership. Only one manager with a quorum is queried for the node list. The first host
    /// is usually a manager, so that query starts before its role is known.
    package static func read(_ hosts: any HostAccess) async -> [String: HostSwarm] {
        let first = hosts.reachable.first
        async let early = nodes(from: first, of: hosts)
        var seen = await hosts.each { host in await SwarmObservation.membership(of: host, among: hosts) }.byHost
        var told = await early
        for host in hosts.reachable {
            guard case .member(var member)? = seen[host], member.manager else { continue }
            if host != first { told = await nodes(from: host, of: hosts) }
            guard let told else { continue }
            member.nodes = told
            seen[host] = .member(member)
            break
        }
        return seen
    }

    /// Returns nil unless the host is a manager with a quorum.
    private static func nodes(from host: String?, of hosts: any HostAccess) async -> [SwarmNode]? {
        guard let host else { return nil }
        return try? await hosts.docker(on: host, within: 20).nodes().map(SwarmNode.init)
    }

    /// Waits until a Swarm manager has a quorum. Docker barely responds during the few seconds of an election.
    package static func awaitManager(
        _ hosts: any HostAccess,
        within timeout: Duration,
        time: Stopwatch = Stopwatch()
    ) async {
        guard hosts.reachable.count > 1 else { return }
        try? await time.poll(within: timeout, every: .seconds(1)) {
            let seen = await read(hosts)
            let mayCome = manager(among: hosts, seen: seen) == nil && seen.values.contains(where: \.mayManage)
            return mayCome ? .waiting(nil) : .done(())
        } late: { _ in
        }
    }

    /// Returns the host to send Swarm commands to: the leader if it is reachable, otherwise any manager with a quorum.
    package static func manager(among hosts: any HostAccess, seen: [String: HostSwarm]) -> String? {
        let able = hosts.reachable.first { seen[$0]?.member?.nodes != nil }
        let leader = able.flatMap { seen[$0]?.member?.nodes?.first(where: \.leader)?.id }
        let leading = hosts.reachable.first { leader != nil && seen[$0]?.member?.node == leader }
        return able == nil ? nil : leading ?? able
    }
}

/// Runs the Docker commands for the actions of ``SwarmFormation``.
private struct SwarmWork {
    let goal: SwarmGoal
    let hosts: any HostAccess

    func perform(_ action: SwarmFormation.Action) async throws {
        switch action {
        case .initialize(let host):
            let address = try member(host).address
            let init0 = ["swarm", "init", "--advertise-addr", address, "--listen-addr", "\(address):2377"]
            let settings = ["--default-addr-pool", goal.addressPool] + configuration
            try await docker(init0 + settings, on: host, what: "forming the Swarm failed")
        case .join(let host, let via, let manager):
            try await join(host, via: via, manager: manager)
        case .promote(let node, _, let via):
            try await docker(["node", "promote", node], on: via, what: "promoting the node to manager failed")
        case .demote(let node, _, let via):
            try await docker(["node", "demote", node], on: via, what: "demoting the node to worker failed")
        case .configure(let via):
            try await docker(["swarm", "update"] + configuration, on: via, what: "setting the Swarm's options failed")
        case .remove(let node, _, let manager, let alive, let via):
            if alive {
                try await docker(
                    ["node", "update", "--availability", "drain", node],
                    on: via,
                    what: "draining the node failed"
                )
            }
            if manager { try await docker(["node", "demote", node], on: via, what: "demoting the node failed") }
            try await docker(["node", "rm", "--force", node], on: via, what: "removing the node failed")
        }
    }

    private var configuration: [String] {
        ["--dispatcher-heartbeat", "\(goal.heartbeat)s", "--task-history-limit", "\(goal.taskHistory)"]
    }

    private func join(_ host: String, via: String, manager: Bool) async throws {
        let role = manager ? "manager" : "worker"
        let token = try await docker(
            ["swarm", "join-token", "-q", role],
            on: via,
            what: "requesting a join token failed"
        )
        let address = try member(host).address
        let remote = try member(via).address
        var place = ["--advertise-addr", address, "--listen-addr", "\(address):2377"]
        if goal.drained.contains(host) { place += ["--availability", "drain"] }
        try await docker(
            ["swarm", "join"] + place + ["--token", token.lines.first ?? "", "\(remote):2377"],
            on: host,
            what: "joining the Swarm failed"
        )
    }

    private func member(_ host: String) throws -> SwarmGoal.Member {
        guard let member = goal.members.first(where: { $0.host == host }) else {
            throw Failure(.failed, "the host is not in the estate", host: host)
        }
        return member
    }

    @discardableResult
    private func docker(_ arguments: [String], on host: String, what: String) async throws -> CommandResult {
        guard hosts.reachable.contains(host) else { throw Failure(.unreachable, what, host: host) }
        let result = try await hosts.changeSwarm(Command("docker", arguments, timeout: 90), on: host)
        guard result.succeeded else {
            throw Failure(
                .refused,
                what,
                host: host,
                words: Failure.tail(result.errors),
                next: "read `journalctl -u docker` on the host, then run `trivet apply` again"
            )
        }
        return result
    }
}

extension HostAccess {
    /// Runs a Swarm command and retries on "update out of sequence", which a node's own status updates can cause.
    package func changeSwarm(_ command: Command, on host: String) async throws -> CommandResult {
        var result = try await run(command, on: host)
        for _ in 0..<4 where SwarmObservation.hasChangedMeanwhile(result) { result = try await run(command, on: host) }
        return result
    }
}
