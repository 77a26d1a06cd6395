package import EngineTypes
import Estate
package import Planning

/// Decides from Swarm's state whether a stack deployment or a service change has finished, is in progress or has
/// failed.
package struct RollOut: Sendable {
    package enum Subject: Sendable, Equatable {
        case stack(String)
        /// A change to one service, identified by its full name, such as `site_web`.
        case service(String, ServiceChange)
    }

    package enum Judgement: Sendable, Equatable {
        case done
        /// The roll-out is in progress. The text follows "waiting for" in the progress line.
        case waiting(String)
        case failed(StartFailure)
    }

    /// Describes a service that failed to start.
    package struct StartFailure: Sendable, Equatable {
        package var service: String
        package var reason: String
        /// The ID of the failed task whose log has the details.
        package var task: String?
        /// Whether Swarm is rolling back, or has rolled back, to the previous version.
        package var isRolledBack = false
    }

    /// The number of failed tasks at which a service's roll-out counts as failed.
    private static let failedTaskLimit = 2
    /// The number of containers that Docker may fail to start without their counting as failed tasks.
    private static let falseStartLimit = 2

    package func follows(_ service: Docker.Service) -> Bool {
        switch subject {
        case .stack(let name):
            service.spec.labels?[Labels.stack] == name && (services?.contains(short(service.spec.name)) ?? true)
        case .service(let name, _): service.spec.name == name
        }
    }

    package let subject: Subject
    private var services: [String]?
    /// Whether the roll-out lasts until Swarm has stopped monitoring the new tasks.
    private var awaitsMonitor = true

    /// Follows the deployment of a stack.
    ///
    /// - Parameter services: the services of the stack to follow, or nil for all.
    package init(stack: String, services: [String]? = nil) {
        self.services = services
        subject = .stack(stack)
    }

    /// Follows the services that a release has changed. The release checks their pages while Swarm monitors them.
    init(release stack: String) {
        subject = .stack(stack)
        awaitsMonitor = false
    }

    package init(_ change: ServiceChange, of service: String) {
        subject = .service(service, change)
    }

    /// Decides whether the roll-out has finished, is still in progress or has failed.
    ///
    /// - Parameter earlier: the IDs of the tasks that existed before the roll-out. Their failures are ignored.
    package func judge(_ swarm: SwarmListing, earlier: Set<String>) -> Judgement {
        guard !swarm.services.isEmpty || !awaitsMonitor else { return .waiting("Swarm to respond") }
        var missing: [String] = []
        for service in swarm.services {
            switch judge(service, swarm.tasks(of: service), earlier: earlier) {
            case .done: continue
            case .waiting(let what): missing.append(what)
            case .failed(let terminalFailure): return .failed(terminalFailure)
            }
        }
        return missing.isEmpty ? .done : .waiting(missing.joined(separator: ", "))
    }

    /// Describes the progress of a service's rollback, such as `web 1 of 2`. Returns nil once the previous version is
    /// fully running.
    package func lack(of name: String, in swarm: SwarmListing) -> String? {
        guard let service = swarm.services.first(where: { short($0.spec.name) == name }) else { return nil }
        let tasks = swarm.tasks(of: service)
        let running = tasks.count(where: \.isServing)
        let wanted = service.wanted(among: tasks)
        // With several replicas, also wait for Swarm to finish the rollback, because some running tasks may still have
        // the failed version.
        let isWhole = running >= wanted && (wanted < 2 || service.updateStatus?.state != .rollbackStarted)
        return isWhole ? nil : "\(name) \(running) of \(wanted)"
    }

    /// Returns the latest error of each service's failed or pending tasks. Swarm soon discards old tasks, so the caller
    /// should keep the results.
    package func complaints(_ swarm: SwarmListing, earlier: Set<String>) -> [String: TaskError] {
        swarm.tasks.reversed().reduce(into: [:]) { all, task in
            guard !earlier.contains(task.id), !task.error.isEmpty else { return }
            let complaint = TaskError(task: task.id, node: task.host, words: task.error)
            all[short(task.service)] = all[short(task.service)]?.followed(by: complaint) ?? complaint
        }
    }

    /// Returns the tasks that are starting. Swarm serves no logs for them yet, and discards those that fail to start.
    package func young(_ swarm: SwarmListing, earlier: Set<String>) -> [StartingTask] {
        swarm.tasks.filter { !earlier.contains($0.id) && $0.state == .starting }
            .map { StartingTask(service: short($0.service), task: $0.id, node: $0.host) }
    }

    /// A starting task and the name of its host.
    package struct StartingTask: Sendable, Equatable {
        package var service: String
        package var task: String
        package var node: String
    }

    /// The diagnostic output of a task that fails to start.
    package struct TaskOutput: Sendable, Equatable {
        /// The last lines of the task's log.
        package var lines: String?
        /// The output of the task's latest health check.
        package var check: String?

        package init(lines: String? = nil, check: String? = nil) {
            self.lines = lines
            self.check = check
        }

        /// Merges in newer output. Keeps the earlier output if there is none, for example because the container is
        /// gone.
        package mutating func take(_ new: TaskOutput?) {
            lines = new?.lines ?? lines
            check = new?.check ?? check
        }

        package var words: [String] { [lines, check].compactMap(\.self) }
    }

    /// Builds a command that prints a task's container ID. It must run on the task's host.
    package static func container(of task: String) -> Command {
        Command(
            "docker",
            ["ps", "-aq", "--no-trunc", "--filter", "label=com.docker.swarm.task.id=\(task)"],
            timeout: 10
        )
    }

    /// Builds a command that prints a container's health check results, such as `health check: exit code 1: timeout`.
    package static func health(of container: String) -> Command {
        let format =
            "{{if .State.Health}}{{range .State.Health.Log}}health check: exit code {{.ExitCode}}: {{.Output}}\n{{end}}{{end}}"
        return Command("docker", ["inspect", "--format", format, container], timeout: 10)
    }

    private var isOfStack: Bool { if case .stack = subject { true } else { false } }

    /// Removes the stack prefix from a service name when the roll-out covers a stack.
    func short(_ service: String) -> String {
        guard case .stack(let stack) = subject, service.hasPrefix("\(stack)_") else { return service }
        return String(service.dropFirst(stack.count + 1))
    }

    /// A task's error message, with its ID and the name of its host.
    package struct TaskError: Sendable, Equatable {
        package var task: String
        package var node = ""
        package var words: String

        /// Returns the newer error, unless that task is still unscheduled. The error of a task that reached a node is
        /// more useful.
        package func followed(by next: TaskError) -> TaskError { next.node.isEmpty && !node.isEmpty ? self : next }
    }

    private func judge(_ service: Docker.Service, _ tasks: [SwarmListing.Task], earlier: Set<String>) -> Judgement {
        let name = short(service.spec.name)
        // The deployment has already waited for this job to complete.
        if isOfStack, service.spec.labels?[Labels.run] != nil { return .done }
        let failed = tasks.filter { !earlier.contains($0.id) && $0.hasFailed }
        let words = failed.first?.error
        let state = service.updateStatus?.state
        if let ending = state.flatMap({ Self.endings[$0] }) {
            let reason = words ?? service.updateStatus?.message ?? "Swarm gives no reason"
            let isRolledBack = state != .paused && state != .rollbackPaused
            return .failed(
                StartFailure(
                    service: name,
                    reason: "\(ending): \(reason)",
                    task: failed.first?.id,
                    isRolledBack: isRolledBack
                )
            )
        }
        let running = tasks.filter { ($0.isServing || $0.hasFinished) && satisfiesChange($0, earlier) }
        let count = running.count
        let wanted = service.wanted(among: tasks)
        if state == .updating {
            let new = isOfStack ? running.count { !earlier.contains($0.id) } : count
            // Swarm completes an update only after the new tasks have run for a while.
            if new >= wanted { return awaitsMonitor ? .waiting("\(name) to stay up") : .done }
            return .waiting("\(name) \(new) of \(wanted)\(Self.complaint(tasks))")
        }
        if count >= wanted {
            // Ignore tasks on hosts that are down, which stay listed as running until the host returns.
            let isEnding = tasks.contains { $0.state == .running && $0.node?.status?.state != .down }
            guard wanted == 0, case .service = subject, isEnding else { return .done }
            return .waiting("\(name) to stop")
        }
        let falseStarts: Int = min(Self.falseStartLimit, failed.count(where: \.isFalseStart))
        if failed.count - falseStarts >= Self.failedTaskLimit {
            return .failed(StartFailure(service: name, reason: words ?? "its tasks fail", task: failed.first?.id))
        }
        return .waiting("\(name) \(count) of \(wanted)\(Self.complaint(tasks))")
    }

    /// The messages for the Swarm update states that mean failure.
    private static let endings: [Docker.UpdateState: String] = [
        .rollbackStarted: "Swarm rolled it back", .rollbackCompleted: "Swarm rolled it back",
        .rollbackPaused: "Swarm could not roll it back", .paused: "Swarm paused the update",
    ]

    /// Returns the scheduler's error for a pending task, in parentheses, or an empty string.
    private static func complaint(_ tasks: [SwarmListing.Task]) -> String {
        let stuck = tasks.first {
            $0.desired == .running && $0.state == .pending && !$0.error.isEmpty
        }
        return stuck.map { " (\($0.error))" } ?? ""
    }

    /// Whether a running task satisfies the change: it is new after a restart, or on the target host after a move.
    private func satisfiesChange(_ task: SwarmListing.Task, _ earlier: Set<String>) -> Bool {
        switch subject {
        case .service(_, .restart): !earlier.contains(task.id)
        case .service(_, .move(let host)): task.host == host
        default: true
        }
    }
}

extension Docker.Service {
    /// Returns the desired number of tasks. For a global service, this is one per eligible host.
    fileprivate func wanted(among tasks: [SwarmListing.Task]) -> Int {
        spec.mode?.replicated.map { $0.replicas ?? 1 }
            ?? Set(tasks.filter { [.running, .ready].contains($0.desired) }.map(\.host)).count
    }
}

extension SwarmListing.Task {
    /// Whether the task ended with an error. Subnet errors are ignored: the host may still have the network of a
    /// removed stack with the same name, and the next task gets the new one.
    fileprivate var hasFailed: Bool {
        hasEnded && !error.isEmpty && Docker.Task.Cause(error: error) != .addressOutsideSubnet
    }
}
