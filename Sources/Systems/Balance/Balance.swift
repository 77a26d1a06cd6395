import Estate

/// Decides which tasks should move so that no host is overloaded. See docs/internals/updates.md, "Balance".
package struct Balance: Sendable {
    package struct Service: Sendable {
        package var name: String
        /// The host of each task.
        package var hosts: [String]
        /// The hosts that meet the service's placement constraints.
        package var allowed: Set<String>
        /// The memory of one task, in bytes.
        package var memory = 0
        package var mostPerHost = Int.max
        package var ports: Set<Int> = []
        package var isGlobal = false
        package var startsFirst = true
        /// Whether a task can be replaced unnoticed. This needs a health check, and a route or other replicas.
        package var isReplaceable = true
        package var usesSlot = false
        package var hasMovedToday = false
        /// The reason why the service's tasks must not move, or nil if they may.
        package var hindrance: String?
        /// The other services in the same ``VolumeGroup``.
        package var companions: [String] = []
        /// The number of tasks that each entry of `hosts` represents. It exceeds 1 when services that share a volume
        /// move as one. It is 0 for a temporary service, such as a scheduled job.
        package var weight = 1
        /// How many of those tasks serve a route.
        package var sites = 0
    }

    package struct Move: Sendable, Equatable, Codable {
        package enum Way: String, Sendable, Codable {
            /// Adds a temporary placement constraint.
            case constraint
            /// Adds a replica and then removes one.
            case oneMore
        }

        package var service: String
        package var from: String
        package var to: String
        package var way: Way
        /// The estimated outage, in seconds.
        package var outage: Int
        package var why = ""
        /// The other services that move at the same time, because they share a volume.
        package var companions: [String]?

        package var title: String { ([service] + (companions ?? [])).joined(separator: ", ") }
    }

    /// A possible move and the placement that it leads to.
    private struct Candidate {
        var move: Move
        var serviceIndex: Int
        var after: Service
        var cost: Cost

        func isBetter(than other: Candidate) -> Bool {
            (cost, move.outage, after.memory) < (other.cost, other.move.outage, other.after.memory)
        }
    }

    /// A possible move and the hosts of the service's tasks after it.
    private struct Option {
        var move: Move
        var hosts: [String]
    }

    /// The number of candidates whose memory shortage is simulated before the best one so far is accepted.
    private static let maximumSimulations = 16
    /// The number of least loaded hosts that are considered as targets for a task.
    private static let maximumTargets = 3
    private static let stopFirstOutageSeconds = 4
    private static let restartOutageSeconds = 1

    /// The bytes of memory that are available to tasks, by usable host.
    let memory: [String: Int]
    private(set) var services: [Service]

    package init(memory: [String: Int], services: [Service]) {
        self.memory = memory
        self.services = services.sorted { $0.name < $1.name }
    }

    /// Chooses the best move until none helps. Moves that cause an outage are listed last.
    ///
    /// - Parameter isAsked: whether the operator requested the rebalancing. If not, only moves without downtime are
    ///   allowed.
    package func plan(isAsked: Bool) -> Plan {
        var state = self
        var plan = Plan()
        for service in services {
            for name in [service.name] + service.companions { plan.stays[name] = stays(service, isAsked: isAsked) }
        }
        var settled = Set(plan.stays.keys)
        while let best = state.best(except: settled, goal: isAsked ? .even : .roughlyEven) {
            plan.moves.append(best.move)
            state.services[best.serviceIndex] = best.after
            // A plan restarts a service's only task at most once.
            if best.after.hosts.count == 1 { settled.insert(best.after.name) }
        }
        plan.hosts = hostLoads(after: state.loads)
        plan.moves = plan.moves.filter { $0.outage == 0 } + plan.moves.filter { $0.outage > 0 }
        return plan
    }

    /// One warning for each host whose failure would leave others short of memory.
    package var warnings: [String] {
        memory.keys.sorted().compactMap { host in
            let short = shortage(without: host, loads).sorted { $0.key < $1.key }.map { other, bytes in
                "\(other) is short of \(ByteCount.text(bytes))"
            }
            return short.isEmpty
                ? nil
                : "if \(host) fails, \(short.joined(separator: " and ")) of memory: run `trivet rebalance` or add memory"
        }
    }

    private func stays(_ service: Service, isAsked: Bool) -> String? {
        if service.isGlobal { return "it runs on every host" }
        if let hindrance = service.hindrance { return hindrance }
        if !memory.keys.contains(where: { Set(service.hosts) != [$0] && fits(service, on: $0) }) {
            return service.ports.isEmpty
                ? "no other host meets its constraints" : "its port is taken on the other hosts"
        }
        if isAsked { return nil }
        if service.hasMovedToday { return "it has already moved in the last 24 hours" }
        if !service.startsFirst {
            return "a move causes \(Self.stopFirstOutageSeconds) s of downtime; run `trivet rebalance` to move it"
        }
        return service.isReplaceable ? nil : "a restart may interrupt it; run `trivet rebalance` to move it"
    }

    private func hostLoads(after: Loads) -> [HostLoad] {
        let before = loads
        return memory.keys.sorted().map { host -> HostLoad in
            let old = before[host] ?? Load()
            return HostLoad(name: host, capacity: memory[host] ?? 0, before: old, after: after[host] ?? old)
        }
    }

    /// Finds the best move. It simulates host failures only for the most promising candidates.
    private func best(except settled: Set<String>, goal: Goal) -> Candidate? {
        var current = optimisticCost(of: loads, surplusReplicas: services.map(surplus).reduce(0, +), goal: goal)
        current.memoryShortage = memoryShortage
        var best: Candidate?
        for (rank, promising) in candidates(except: settled, improving: current, goal: goal).enumerated() {
            if let best, rank >= Self.maximumSimulations || !promising.isBetter(than: best) { break }
            var candidate = promising
            var after = self
            after.services[candidate.serviceIndex] = candidate.after
            candidate.cost.memoryShortage = after.memoryShortage
            let reason = candidate.cost.improvement(over: current, leaving: candidate.move.from, goal: goal)
            guard let reason else { continue }
            candidate.move.why = reason
            if best.map(candidate.isBetter) ?? true { best = candidate }
        }
        return best
    }

    /// Lists the moves that may improve the balance, with their optimistic costs. The most promising comes first.
    private func candidates(except settled: Set<String>, improving current: Cost, goal: Goal) -> [Candidate] {
        let loads = loads
        let rank = { (host: String) in (usedTenths(of: host, loads), loads[host]?.tasks ?? 0, host) }
        let emptiestFirst = memory.keys.sorted { rank($0) < rank($1) }
        var found: [Candidate] = []
        for (index, service) in services.enumerated() where !settled.contains(service.name) {
            let otherSurplus = current.surplusReplicas - surplus(of: service)
            for from in Set(service.hosts).sorted() where memory[from] != nil || surplus(of: service) > 0 {
                for option in options(of: service, from: from, to: emptiestFirst, loads) {
                    var moved = service
                    moved.hosts = option.hosts
                    var after = loads
                    for host in service.hosts { after[host]?.removeTask(of: service) }
                    for host in moved.hosts { after[host]?.addTask(of: service) }
                    let cost = optimisticCost(of: after, surplusReplicas: otherSurplus + surplus(of: moved), goal: goal)
                    guard cost.improvement(over: current, leaving: from, goal: goal) != nil else { continue }
                    found.append(Candidate(move: option.move, serviceIndex: index, after: moved, cost: cost))
                }
            }
        }
        return found.sorted { $0.isBetter(than: $1) }
    }

    private static func outage(of service: Service) -> Int {
        if service.hosts.count > 1 { return 0 }
        if !service.startsFirst { return stopFirstOutageSeconds }
        return service.isReplaceable ? 0 : restartOutageSeconds
    }

    /// Lists the possible moves off a host. A single task can go to the first targets that fit, but Swarm chooses the
    /// host for a service with several tasks.
    private func options(of service: Service, from: String, to targets: [String], _ loads: Loads) -> [Option] {
        func move(_ to: String, _ way: Move.Way) -> Move {
            Move(
                service: service.name,
                from: from,
                to: to,
                way: way,
                outage: Self.outage(of: service),
                companions: service.companions.isEmpty ? nil : service.companions
            )
        }
        guard service.hosts.count > 1 else {
            let fitting = targets.filter { $0 != from && fits(service, on: $0) }
            return fitting.prefix(Self.maximumTargets).map { target in
                Option(move: move(target, .constraint), hosts: [target])
            }
        }
        let here = service.hosts.indices.filter { service.hosts[$0] == from }
        let isOneMore = here.count > 1 && service.startsFirst && !service.usesSlot
        var moved = service
        for index in isOneMore ? [here[0]] : here {
            guard let host = place(moved, without: from, loads) else { return [] }
            moved.hosts[index] = host
        }
        return [Option(move: move(moved.hosts[here[0]], isOneMore ? .oneMore : .constraint), hosts: moved.hosts)]
    }
}
