package import EngineTypes

/// Judges whether the application in a copy has started. It performs no I/O.
package struct CopyStartup: Sendable {
    package enum Verdict: Sendable, Equatable {
        case waiting(String)
        case works
        case failed(String, service: String?)
    }

    /// The response of a site's front page, after its redirects.
    package struct Page: Sendable, Equatable, Codable {
        package var route: String
        package var service: String
        /// The status, or nil if the application did not respond.
        package var status: Int?

        package init(route: String, service: String, status: Int?) {
            self.route = route
            self.service = service
            self.status = status
        }
    }

    private enum Patience {
        /// A migration can keep an application silent for long.
        static let silence = Duration.seconds(1800)
        static let errors = Duration.seconds(10)
        /// The time in which a service may fail because another is not ready.
        static let dependencies = Duration.seconds(60)
        /// How long a service without pages must keep running.
        static let proof = Duration.seconds(10)
        static let crashes = 3
    }

    private let hasDependencies: Bool
    private var failedTasks: [String: Set<String>] = [:]
    private var troubleSince: Duration?
    /// The tasks of the services without pages, and the time since which they have been the same.
    private var unproven: (tasks: Set<String>, since: Duration) = ([], .zero)

    /// - Parameter hasDependencies: whether the copy has several services.
    package init(hasDependencies: Bool) { self.hasDependencies = hasDependencies }

    /// - Parameters:
    ///   - tasks: the tasks of each service that must run or complete.
    ///   - elapsed: the time since the first of them was created.
    package mutating func judge(tasks: [String: [Docker.Task]], pages: [Page], elapsed: Duration) -> Verdict {
        let verdict = look(tasks: tasks, pages: pages, elapsed: elapsed)
        guard case .waiting(let reason) = verdict, elapsed > Patience.silence else { return verdict }
        return .failed("\(reason) after \(elapsed.components.seconds / 60) min", service: pages.first?.service)
    }

    private mutating func look(tasks: [String: [Docker.Task]], pages: [Page], elapsed: Duration) -> Verdict {
        let patience: Duration = hasDependencies ? Patience.dependencies : .zero
        var stopped: String?
        for (service, all) in tasks.sorted(by: { $0.key < $1.key }) {
            // Swarm starts most services again when their program ends, even without an error.
            let isFinished: Bool = all.contains(where: \.isComplete) && all.allSatisfy(\.hasEnded)
            let failed: [Docker.Task] = all.filter(\.hasEnded)
            guard !isFinished else { continue }
            failedTasks[service, default: []].formUnion(failed.map(\.id))
            guard !all.contains(where: \.isServing) else { continue }
            stopped = stopped ?? service
            guard failedTasks[service]?.count ?? 0 >= Patience.crashes, elapsed >= patience else { continue }
            return .failed(
                "\(service) does not start: \(failed.last?.terminalFailure ?? "it keeps ending")",
                service: service
            )
        }
        let others = tasks.filter { service in !pages.contains { $0.service == service.key } }
        let current = Set(others.values.joined().map { "\($0.id) \($0.isServing)" })
        if current != unproven.tasks { unproven = (current, elapsed) }
        if let stopped { return .waiting("\(stopped) has not started") }
        let broken: Page? = pages.first { $0.status ?? 0 >= 500 }
        troubleSince = broken == nil ? nil : troubleSince ?? elapsed
        if let broken, let troubleSince {
            let problem = "\(broken.route) responds with \(broken.status ?? 0)"
            // A proxy in the stack responds with these while the application behind it starts.
            let isStarting: Bool = hasDependencies && (502...504).contains(broken.status ?? 0)
            let isFinal: Bool = !isStarting && elapsed - troubleSince >= max(patience, Patience.errors)
            return isFinal ? .failed(problem, service: broken.service) : .waiting(problem)
        }
        if let silent = pages.first(where: { $0.status == nil }) { return .waiting("\(silent.route) does not respond") }
        let isProven: Bool = others.isEmpty || elapsed - unproven.since >= Patience.proof
        return isProven ? .works : .waiting("checking that the services keep running")
    }
}

extension Docker.Task {
    fileprivate var hasEnded: Bool { isComplete || [.failed, .rejected].contains(status?.state) }
}
