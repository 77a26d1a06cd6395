/// Rates a placement of tasks.
extension Balance {
    /// How even the spread must become.
    struct Goal {
        /// Automatic moves happen only for a clear gain.
        static let roughlyEven = Goal(toleratedTaskDifference: 2, taskMargin: 2)
        static let even = Goal(toleratedTaskDifference: 1, taskMargin: 1)

        var toleratedTaskDifference: Int
        var taskMargin: Int

        /// The minimum improvement in each part of the cost that justifies a move. It keeps tasks from moving back and
        /// forth.
        var margins: Cost {
            Cost(
                surplusReplicas: 1,
                memoryShortage: 1,
                fullestHost: 2,
                unevenSites: taskMargin,
                unevenTasks: taskMargin
            )
        }
    }

    /// The drawbacks of a placement. Costs are compared field by field, in the order of declaration.
    struct Cost: Comparable {
        /// The replicas that share a host although they could be spread.
        var surplusReplicas: Int
        /// The memory that the remaining hosts would lack if one host failed, summed over all such failures, in units
        /// of 64 MiB.
        var memoryShortage: Int
        /// The memory usage of the fullest host, in tenths of its capacity.
        var fullestHost: Int
        /// The same as ``unevenTasks`` for the tasks that serve a route, so that no host's loss takes most sites down.
        var unevenSites: Int
        /// A measure of how unevenly tasks are spread: the differences in task count between all pairs of hosts, less a
        /// tolerance.
        var unevenTasks: Int

        static func < (left: Cost, right: Cost) -> Bool {
            (left.surplusReplicas, left.memoryShortage, left.fullestHost, left.unevenSites, left.unevenTasks)
                < (right.surplusReplicas, right.memoryShortage, right.fullestHost, right.unevenSites, right.unevenTasks)
        }

        /// Returns the reason for a move that leads to this cost, or nil if the move gains too little.
        func improvement(over before: Cost, leaving host: String, goal: Goal) -> String? {
            func hasFallen(_ field: (Cost) -> Int) -> Bool { field(before) - field(self) >= field(goal.margins) }
            guard self < before else { return nil }
            if hasFallen(\.surplusReplicas) { return "its replicas share a host" }
            if hasFallen(\.memoryShortage) { return "a host's failure would leave too little memory" }
            if hasFallen(\.fullestHost) { return "\(host) has the least memory left" }
            if hasFallen(\.unevenSites) { return "\(host) serves more sites than other hosts" }
            if hasFallen(\.unevenTasks) { return "\(host) runs more tasks than other hosts" }
            return nil
        }
    }

    /// The load of each usable host, by its name.
    typealias Loads = [String: Load]

    private static let shortageUnitBytes = 64 << 20

    var loads: Loads {
        var loads = memory.mapValues { _ in Load() }
        for service in services {
            for host in service.hosts { loads[host]?.addTask(of: service) }
        }
        return loads
    }

    /// The value of ``Cost/memoryShortage``. It is slow to compute, because it simulates the failure of every host.
    var memoryShortage: Int {
        let loads = loads
        let missingBytes = memory.keys.flatMap { shortage(without: $0, loads).values }.reduce(0, +)
        return missingBytes / Self.shortageUnitBytes
    }

    /// Rates these loads on the assumption that no failure leaves a host short of memory.
    func optimisticCost(of loads: Loads, surplusReplicas: Int, goal: Goal) -> Cost {
        func unevenness(_ counts: [Int]) -> Int {
            var sum = 0
            for count in counts {
                for other in counts { sum += max(0, count - other - goal.toleratedTaskDifference) }
            }
            return sum
        }
        return Cost(
            surplusReplicas: surplusReplicas,
            memoryShortage: 0,
            fullestHost: memory.keys.map { usedTenths(of: $0, loads) }.max() ?? 0,
            unevenSites: unevenness(loads.values.map { $0.sites ?? 0 }),
            unevenTasks: unevenness(loads.values.map(\.tasks))
        )
    }

    func usedTenths(of host: String, _ loads: Loads) -> Int {
        (loads[host]?.memory ?? 0) * 10 / max(1, memory[host] ?? 0)
    }

    /// Counts the tasks of a service that exceed their host's share of an even spread.
    func surplus(of service: Service) -> Int {
        guard service.hosts.count > 1 else { return 0 }
        let fairShare = (service.hosts.count - 1) / max(1, service.allowed.count) + 1
        return Set(service.hosts).reduce(0) { sum, host in sum + max(0, service.tasks(on: host) - fairShare) }
    }

    /// Returns the bytes that each host would lack after Swarm has rescheduled the tasks of a lost host.
    func shortage(without lost: String, _ loads: Loads) -> [String: Int] {
        var loads = loads
        for var service in services where !service.isGlobal {
            for index in service.hosts.indices where service.hosts[index] == lost {
                guard let host = place(service, without: lost, loads) else { continue }
                service.hosts[index] = host
                loads[host]?.addTask(of: service)
            }
        }
        var missing: [String: Int] = [:]
        for (host, available) in memory where host != lost {
            if let needed = loads[host]?.memory, needed > available { missing[host] = needed - available }
        }
        return missing
    }

    /// Predicts Swarm's choice: the host with the fewest tasks of the service, and then with the fewest in total.
    func place(_ service: Service, without excluded: String, _ loads: Loads) -> String? {
        let rank = { (host: String) in (service.tasks(on: host), loads[host]?.tasks ?? 0, host) }
        return memory.keys.filter { host in host != excluded && fits(service, on: host) }.min { rank($0) < rank($1) }
    }

    func fits(_ service: Service, on host: String) -> Bool {
        guard service.allowed.contains(host), service.tasks(on: host) < service.mostPerHost else { return false }
        guard !service.ports.isEmpty else { return true }
        return !services.contains { other in other.hosts.contains(host) && !other.ports.isDisjoint(with: service.ports)
        }
    }
}

extension Balance.Service {
    fileprivate func tasks(on host: String) -> Int { hosts.count { $0 == host } }
}
