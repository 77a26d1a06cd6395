extension Balance {
    package struct Plan: Sendable, Equatable, Codable {
        package var moves: [Move] = []
        /// The reason why a service does not move, by its name.
        package var stays: [String: String] = [:]
        /// The hosts that accept tasks. Older agents do not report them.
        package var hosts: [HostLoad]?

        /// The number of tasks that run before the moves.
        package var taskCount: Int { (hosts ?? []).reduce(0) { $0 + $1.before.tasks } }

        /// Describes the result of performing this plan.
        ///
        /// - Parameter remainder: a plan that was made afterwards.
        package func outcome(made: Int, leaving remainder: Plan) -> String {
            var text = "Moves made: \(made) of \(moves.count)."
            if let hosts = remainder.hosts {
                let counts = hosts.map { "\($0.name) \($0.before.tasks)" }
                text += " Tasks per host: \(counts.joined(separator: ", "))."
            }
            if !remainder.moves.isEmpty { text += " More moves would help, so run `trivet rebalance` again." }
            return text
        }
    }

    /// A host's load before and after a plan's moves.
    package struct HostLoad: Sendable, Equatable, Codable {
        package var name: String
        /// The bytes of memory that are available to tasks.
        package var capacity: Int
        package var before: Load
        package var after: Load
    }

    package struct Load: Sendable, Equatable, Codable {
        package var tasks = 0
        /// The estimated memory of the tasks, in bytes.
        package var memory = 0
        /// The tasks that serve a route. Older agents do not report them.
        package var sites: Int?

        mutating func addTask(of service: Service) {
            if service.sites > 0 { sites = (sites ?? 0) + service.sites }
            tasks += service.weight
            memory += service.memory
        }

        mutating func removeTask(of service: Service) {
            if service.sites > 0 { sites = (sites ?? 0) - service.sites }
            tasks -= service.weight
            memory -= service.memory
        }
    }
}
