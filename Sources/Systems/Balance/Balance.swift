internal import Estate

/// Which tasks should move, so that no host carries too much. Pure. See docs/design/updates.md, "Balance".
package struct Balance: Sendable {
    package struct Service: Sendable {
        package var name: String
        /// Of its tasks.
        package var hosts: [String]
        /// The hosts that meet its constraints.
        package var allowed: Set<String>
        /// Bytes of one task.
        package var memory = 0
        package var mostPerHost = Int.max
        package var ports: Set<Int> = []
        package var isGlobal = false
        package var startsFirst = true
        /// It has a health check, and a route or other replicas: nobody misses a task of it.
        package var isReplaceable = true
        package var usesSlot = false
        package var hasMovedToday = false
        /// Why none of its tasks may move.
        package var hindrance: String?
    }

    package struct Move: Sendable, Equatable, Codable {
        package enum Way: String, Sendable, Codable {
            /// A constraint stands for a moment.
            case constraint
            /// One more replica, then one less.
            case oneMore
        }

        package var service: String
        package var from: String
        package var to: String
        package var way: Way
        /// Seconds, about.
        package var outage: Int
        package var why = ""
    }

    package struct Plan: Sendable, Equatable, Codable {
        package var moves: [Move] = []
        /// By service, why it does not move.
        package var stays: [String: String] = [:]
    }

    /// Bytes that tasks can have, by usable host.
    private var memory: [String: Int]
    private var services: [Service]

    package init(memory: [String: Int], services: [Service]) {
        self.memory = memory
        self.services = services.sorted { $0.name < $1.name }
    }

    /// At most five moves, each the best after those before; the ones with an outage last.
    ///
    /// - Parameter isAsked: else only moves that nobody notices.
    package func plan(isAsked: Bool) -> Plan {
        var (state, plan) = (self, Plan())
        for service in services { plan.stays[service.name] = stays(service, isAsked: isAsked) }
        while plan.moves.count < 5, let (move, after) = state.best(except: plan.stays) {
            plan.moves.append(move)
            state = after
        }
        plan.moves = plan.moves.filter { $0.outage == 0 } + plan.moves.filter { $0.outage > 0 }
        return plan
    }

    /// For each host whose failure would leave others short of memory, a sentence.
    package var warnings: [String] {
        memory.keys.sorted().compactMap { host in
            let short = shortage(without: host).sorted { $0.key < $1.key }.map {
                "\($0) is short of \(ByteCount.text($1))"
            }
            return short.isEmpty
                ? nil
                : "if \(host) fails, \(short.joined(separator: " and ")) of memory: `trivet rebalance`, or add memory"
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
        if service.hasMovedToday { return "it has moved within a day" }
        if !service.startsFirst { return "4 s without an answer; `trivet rebalance` moves it" }
        return service.isReplaceable ? nil : "its restart may be noticed; `trivet rebalance` moves it"
    }

    private func best(except stays: [String: String]) -> (Move, Balance)? {
        let (now, loads) = (cost, loads)
        let byLoad = memory.keys.sorted {
            (share($0, loads), loads[$0]?.tasks ?? 0, $0) < (share($1, loads), loads[$1]?.tasks ?? 0, $1)
        }
        // Many hosts: from the fullest to the emptiest three.
        let (sources, targets) =
            byLoad.count > 4 ? (Array(byLoad.suffix(1)), Array(byLoad.prefix(3))) : (byLoad, byLoad)
        var best: (rank: [Int], move: Move, after: Balance)?
        for (index, service) in services.enumerated() where stays[service.name] == nil {
            for from in Set(service.hosts).sorted() where sources.contains(from) || surplus(of: service) > 0 {
                for (move, hosts) in options(of: service, from: from, to: targets, loads) {
                    var (after, move) = (self, move)
                    after.services[index].hosts = hosts
                    let then = after.cost
                    // Each part must fall by a margin, so that nothing swings back.
                    guard then.lexicographicallyPrecedes(now),
                        let part = (0..<4).first(where: { now[$0] - then[$0] >= [1, 1, 2, 2][$0] })
                    else { continue }
                    move.why =
                        [
                            "its replicas share a host", "a host's failure would leave too little memory",
                            "\(from) has the least memory left", "\(from) runs more tasks",
                        ][part]
                    let rank = then + [move.outage, service.memory]
                    if best.map({ rank.lexicographicallyPrecedes($0.rank) }) ?? true { best = (rank, move, after) }
                }
            }
        }
        return best.map { ($0.move, $0.after) }
    }

    /// A single task can be sent anywhere. Of several, Swarm chooses the host.
    private func options(of service: Service, from: String, to targets: [String], _ loads: Loads) -> [(Move, [String])]
    {
        func move(_ to: String, _ way: Move.Way) -> Move {
            Move(
                service: service.name,
                from: from,
                to: to,
                way: way,
                outage: service.hosts.count > 1 ? 0 : !service.startsFirst ? 4 : service.isReplaceable ? 0 : 1
            )
        }
        guard service.hosts.count > 1 else {
            return targets.filter { $0 != from && fits(service, on: $0) }.map { (move($0, .constraint), [$0]) }
        }
        let here = service.hosts.indices.filter { service.hosts[$0] == from }
        let isOneMore = here.count > 1 && service.startsFirst && !service.usesSlot
        var moved = service
        for index in isOneMore ? [here[0]] : here {
            guard let host = place(moved, without: from, loads) else { return [] }
            moved.hosts[index] = host
        }
        return [(move(moved.hosts[here[0]], isOneMore ? .oneMore : .constraint), moved.hosts)]
    }
}

/// What a placement costs.
extension Balance {
    private typealias Loads = [String: (tasks: Int, bytes: Int)]

    private var loads: Loads {
        services.reduce(into: memory.mapValues { _ in (tasks: 0, bytes: 0) }) { loads, service in
            for host in service.hosts { loads[host] = loads[host].map { ($0.tasks + 1, $0.bytes + service.memory) } }
        }
    }

    /// Compared in this order: replicas that share a host, memory lacking after a failure, the fullest host, uneven counts.
    private var cost: [Int] {
        let loads = loads
        let counts = loads.values.map(\.tasks)
        let apart = counts.reduce(0) { sum, one in counts.reduce(sum) { $0 + max(0, one - $1 - 2) } }
        return [
            services.reduce(0) { $0 + surplus(of: $1) },
            memory.keys.flatMap { shortage(without: $0, loads).values }.reduce(0, +) >> 26,
            memory.keys.map { share($0, loads) }.max() ?? 0, apart,
        ]
    }

    /// In steps of 10 %.
    private func share(_ host: String, _ loads: Loads) -> Int {
        (loads[host]?.bytes ?? 0) * 10 / max(1, memory[host] ?? 0)
    }

    private func surplus(of service: Service) -> Int {
        guard service.hosts.count > 1 else { return 0 }
        let fair = (service.hosts.count - 1) / max(1, service.allowed.count) + 1
        return Set(service.hosts).reduce(0) { sum, host in sum + max(0, service.hosts.count { $0 == host } - fair) }
    }

    /// Bytes by host, once Swarm has placed the tasks of the lost one.
    private func shortage(without lost: String, _ known: Loads? = nil) -> [String: Int] {
        var loads = known ?? loads
        for var service in services where !service.isGlobal {
            for index in service.hosts.indices where service.hosts[index] == lost {
                guard let host = place(service, without: lost, loads) else { continue }
                service.hosts[index] = host
                loads[host] = loads[host].map { ($0.tasks + 1, $0.bytes + service.memory) }
            }
        }
        return memory.reduce(into: [:]) { short, host in
            if host.key != lost, let bytes = loads[host.key]?.bytes, bytes > host.value {
                short[host.key] = bytes - host.value
            }
        }
    }

    /// As Swarm does: fewest tasks of the service, then fewest in all.
    private func place(_ service: Service, without host: String, _ loads: Loads) -> String? {
        let rank = { (host: String) in (service.hosts.count { $0 == host }, loads[host]?.tasks ?? 0, host) }
        return memory.keys.filter { $0 != host && fits(service, on: $0) }.min { rank($0) < rank($1) }
    }

    private func fits(_ service: Service, on host: String) -> Bool {
        service.allowed.contains(host) && service.hosts.count { $0 == host } < service.mostPerHost
            && (service.ports.isEmpty
                || !services.contains { $0.hosts.contains(host) && !$0.ports.isDisjoint(with: service.ports) })
    }
}
