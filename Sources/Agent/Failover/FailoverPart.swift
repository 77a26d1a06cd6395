internal import AgentAPI
internal import Engines
internal import Estate
internal import FoundationEssentials
internal import Hosts
internal import Planning
internal import Platform
internal import ServiceLifecycle
internal import Systems

/// What follows when all hosts agree that one is lost: an election if it led, the end of all connections to it, and a mark on its node by
/// which services leave it. Each step is harmless when it is wrong, and Swarm does the same later. See docs/design/failover.md.
struct FailoverPart: AgentPart, Service {
    let system = SwarmSystem.name
    private let context: AgentContext
    private let neighbours: Neighbours
    private let known: KnownFiles
    /// This manager's ID in Raft, and why no election can be called.
    private let id = NewsBoard<String?>(nil), refusal = NewsBoard<String?>(nil)

    init(_ context: AgentContext, neighbours: Neighbours, known: KnownFiles) {
        self.context = context
        self.neighbours = neighbours
        self.known = known
    }

    /// Fewer than three hosts have no majority without one of them.
    var services: [any Service] { context.peers.all.count > 1 ? [self] : [] }

    private var settings: AgentSettings { context.settings }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                group.addTask { await identify() }
                group.addTask { await watch() }
            }
        }
    }

    func health() async -> SystemHealth? {
        var health = SystemHealth(
            notes: refusal.value.map {
                [
                    "Docker on \(settings.host) refuses the call for an election (\($0)): a lost leader costs 10 to 20 s more"
                ]
            } ?? []
        )
        for node in await marked() where node.state == .ready && !context.suspects.gone.value.contains(node.address) {
            health.problems.append(
                "\(node.name) is still marked as lost, and takes few services until its agent and its files work"
            )
            health.refusal = "\(node.name) is marked as lost"
            health.next =
                "trivet host shell \(settings.host) -- docker node update --label-rm \(Labels.lost) \(node.id)    if the mark stays"
        }
        return health == SystemHealth() ? nil : health
    }

    private func watch() async {
        let (_, signal) = context.suspects.gone.enrol()
        var (changed, last, returned) = (ContinuousClock.now, Set<String>(), Set<String>())
        var pause = Duration.seconds(5)
        while (try? await Beat.wait(for: signal, pause)) != nil {
            let (own, before) = (neighbours.missed, context.suspects.lost.value)
            let gone = own.gone ?? []
            if gone != last { (changed, last, returned) = (.now, gone, before.subtracting(gone)) }
            context.suspects.lost.put(before.intersection(gone))
            pause = .now - changed < .seconds(60) ? .seconds(1) : .seconds(5)
            if !gone.isSubset(of: before) {
                let others =
                    await neighbours.answering.ask(FenceAPI.silentHosts)
                if let host = own.lost(
                    others: others.map { $0.value },
                    hosts: settings.peers.count + 1,
                    known: before
                ) {
                    await lose(host)
                } else if .now - changed < .seconds(2) {
                    pause = .milliseconds(50)
                }
            } else if !returned.isEmpty, .now - changed < .seconds(30), let rank = await rank(without: returned),
                await nodes(within: 2 + 1.5 * Double(rank), until: { $0.contains(where: \.leader) }) == nil
            {
                // A manager that returns with a higher term unseats the leader, and cannot win itself. The others may not notice for 10 s.
                await elect()
            }
            // A host that was only frozen takes some seconds to find that it is blocklisted.
            for node in .now - changed > .seconds(4) ? await marked() : []
            where !context.suspects.current.contains(node.address) {
                guard node.state == .ready,
                    known[node.name]?.state ?? .working == .working || node.address == settings.address
                else { continue }
                try? await context.docker.setLabel(Labels.lost, to: nil, node: node.id)
                await context.table.stir()
            }
        }
    }

    private func lose(_ host: String) async {
        guard let address = settings.address(of: host) else { return }
        context.suspects.lost.put(context.suspects.lost.value.union([host]))
        let hasLed = await context.table.isLeader(address)
        if let rank = await rank() {
            // The first by name calls it. It loses where another has the longer log, and then the next one calls.
            if hasLed, await nodes(within: 1.5 * Double(rank)) == nil { await elect() }
            // Sessions that end before there is a leader hang for 5 s.
            if hasLed { _ = await nodes(within: 4) }
        } else {
            try? await Task.sleep(for: .milliseconds(500))
        }
        guard context.suspects.gone.value.contains(address) else { return }
        _ = try? await Shell.run(Command("ss", ["--kill", "--tcp", "--numeric", "dst", address], timeout: 5))
        await context.table.stir()
        // A task that finds no ready host may be forgotten.
        let ready = await nodes(within: 2) {
            $0.allSatisfy { $0.state != .unknown || context.suspects.current.contains($0.address) }
        }
        let nodes = if let ready { ready } else { await self.nodes(within: 1) ?? [] }
        guard nodes.contains(where: { $0.leader && $0.address == settings.address }),
            context.suspects.gone.value.contains(address)
        else { return }
        for node in nodes where node.address == address && node.availability == .active && node.state != .down {
            guard (try? await context.docker.setLabel(Labels.lost, to: "yes", node: node.id)) != nil else { continue }
            await context.journal.note(
                what: "host lost",
                subject: host,
                detail: "no other host hears its agent or its kernel, so its services move"
            )
        }
    }

    private func elect() async {
        guard let id = id.value, (try? await Shell.check(SwarmLead.elect(settings.address, id: id))) != nil else {
            return
        }
        await context.journal.note(what: "election called", subject: settings.host, detail: "the Swarm had no leader")
    }

    /// This host's place among the managers that have been there all the time; nil on a worker.
    private func rank(without returned: Set<String> = []) async -> Int? {
        let managers = await context.table.lastReading()?.nodes.filter {
            $0.manager && !returned.contains($0.name) && $0.reachable && !context.suspects.current.contains($0.address)
        }
        return managers?.firstIndex { $0.address == settings.address }
    }

    /// As a leader tells them. A question that waits for a lost one hangs on, so new ones are asked beside it.
    private func nodes(
        within seconds: Double,
        until isReady: @escaping @Sendable ([HostStatus.Node]) -> Bool = { _ in true }
    ) async -> [HostStatus.Node]? {
        let pauses = stride(from: 0, to: seconds, by: 0.1)
        let found = await answer(within: seconds) {
            await withTaskGroup(of: [HostStatus.Node]?.self) { group in
                for pause in pauses {
                    group.addTask {
                        guard (try? await Task.sleep(for: .seconds(pause))) != nil else { return nil }
                        return try? await context.docker.nodes().map { $0.status(settings) }
                    }
                }
                defer { group.cancelAll() }
                return await group.first { $0.map(isReady) ?? false } ?? nil
            }
        }
        return found ?? nil
    }

    /// None but on the leader.
    private func marked() async -> [HostStatus.Node] {
        guard await context.table.isLeader(settings.address), let reading = await context.table.lastReading() else {
            return []
        }
        return reading.nodes.filter { reading.marked.contains($0.id) }
    }

    /// Again when this node or its Docker is another.
    private func identify() async {
        var (identified, failures) = ("", 0)
        while (try? await Beat.wait(.seconds(failures < 5 ? 5 : 60))) != nil {
            let own = await context.table.lastReading()?.nodes.first { $0.address == settings.address && $0.reachable }
            let key = own.map { "\($0.id) \(FileStamp("/run/docker/swarm/control.sock")?.modified ?? 0)" }
            guard let key, key != identified, await context.table.problem == nil,
                let result = try? await Shell.run(SwarmLead.identify(settings.address))
            else { continue }
            failures = result.succeeded ? 0 : failures + 1
            if result.succeeded { identified = key }
            id.put(result.lines.first ?? id.value)
            refusal.put(
                failures < 5
                    ? nil
                    : result.errors.isEmpty
                        ? "its list of nodes has another form" : Planning.Failure.tail(result.errors, lines: 1)
            )
        }
    }
}
