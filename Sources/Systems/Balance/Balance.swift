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
        /// move as one.
        package var weight = 1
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

    package struct Plan: Sendable, Equatable, Codable {
        package var moves: [Move] = []
        /// The reason why a service does not move, by its name.
        package var stays: [String: String] = [:]
    }

    /// A possible move and the placement that it leads to.
    private struct Candidate {
        var move: Move
        var after: Balance
        var cost: Cost
        var taskMemory: Int

        func isBetter(than other: Candidate) -> Bool {
            (cost, move.outage, taskMemory) < (other.cost, other.move.outage, other.taskMemory)
        }
    }

    /// A possible move and the hosts of the service's tasks after it.
    private struct Option {
        var move: Move
        var hosts: [String]
    }

    private static let maximumMoves = 5
    /// The number of least loaded hosts that larger estates consider as targets of a move. Tasks then move only from
    /// the fullest host, unless their service has replicas that should be spread out.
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

    /// Repeatedly chooses the best move. Moves that cause an outage are listed last.
    ///
    /// - Parameter isAsked: whether the operator requested the rebalancing. If not, only moves without downtime are
    ///   allowed.
    package func plan(isAsked: Bool) -> Plan {
        var state = self
        var plan = Plan()
        for service in services {
            for name in [service.name] + service.companions { plan.stays[name] = stays(service, isAsked: isAsked) }
        }
        while plan.moves.count < Self.maximumMoves, let best = state.best(except: plan.stays) {
            plan.moves.append(best.move)
            state = best.after
        }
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

    private func best(except stays: [String: String]) -> Candidate? {
        let currentCost = cost
        let loads = loads
        let rank = { (host: String) in (usedTenths(of: host, loads), loads[host]?.tasks ?? 0, host) }
        let emptiestFirst = memory.keys.sorted { rank($0) < rank($1) }
        let isLarge = emptiestFirst.count > Self.maximumTargets + 1
        let sources = isLarge ? Array(emptiestFirst.suffix(1)) : emptiestFirst
        let targets = isLarge ? Array(emptiestFirst.prefix(Self.maximumTargets)) : emptiestFirst
        var best: Candidate?
        for (index, service) in services.enumerated() where stays[service.name] == nil {
            for from in Set(service.hosts).sorted() where sources.contains(from) || surplus(of: service) > 0 {
                for option in options(of: service, from: from, to: targets, loads) {
                    guard let candidate = candidate(option, forServiceAt: index, improving: currentCost) else {
                        continue
                    }
                    if best.map(candidate.isBetter) ?? true { best = candidate }
                }
            }
        }
        return best
    }

    /// Evaluates a possible move. Returns nil if it does not improve the balance enough.
    private func candidate(_ option: Option, forServiceAt index: Int, improving currentCost: Cost) -> Candidate? {
        var after = self
        after.services[index].hosts = option.hosts
        let newCost = after.cost
        guard let reason = newCost.improvement(over: currentCost, leaving: option.move.from) else { return nil }
        var move = option.move
        move.why = reason
        return Candidate(move: move, after: after, cost: newCost, taskMemory: services[index].memory)
    }

    private static func outage(of service: Service) -> Int {
        if service.hosts.count > 1 { return 0 }
        if !service.startsFirst { return stopFirstOutageSeconds }
        return service.isReplaceable ? 0 : restartOutageSeconds
    }

    /// Lists the possible moves off a host. A single task can go to any target, but Swarm chooses the host for a
    /// service with several tasks.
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
            return targets.filter { $0 != from && fits(service, on: $0) }.map { target in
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
