package import EngineTypes
import Estate
package import Planning

/// Follows a stack to the end of its deployment, or a service to the end of a change. Pure: what Swarm says goes in, the judgement
/// comes out.
package struct RollOut: Sendable {
    package enum Subject: Sendable, Equatable {
        case stack(String)
        /// Under its whole name, such as `site_web`.
        case service(String, ServiceChange)
    }

    package enum Judgement: Sendable, Equatable {
        case done
        /// What is still missing, for the progress line.
        case waiting(String)
        case failed(Defeat)
    }

    /// A service that does not come up.
    package struct Defeat: Sendable, Equatable {
        package var service: String
        package var reason: String
        /// The task whose log tells more.
        package var task: String?
        /// Swarm brings the version before back.
        package var isRolledBack: Bool

        package init(service: String, reason: String, task: String?, isRolledBack: Bool = false) {
            self.service = service
            self.reason = reason
            self.task = task
            self.isRolledBack = isRolledBack
        }
    }

    /// As many tasks of a service may fail before it is given up.
    private static let patience = 2

    package func follows(_ service: Docker.Service) -> Bool {
        switch subject {
        case .stack(let name):
            service.spec.labels?[Labels.stack] == name && (services?.contains(short(service.spec.name)) ?? true)
        case .service(let name, _): service.spec.name == name
        }
    }

    package let subject: Subject
    private var services: [String]?

    /// - Parameter services: limits it to these services of the stack.
    package init(stack: String, services: [String]? = nil) {
        self.services = services
        subject = .stack(stack)
    }

    package init(_ change: ServiceChange, of service: String) {
        subject = .service(service, change)
    }

    /// - Parameter earlier: tasks that were there before it began; their failures do not count.
    package func judge(_ swarm: SwarmListing, earlier: Set<String>) -> Judgement {
        guard !swarm.services.isEmpty else { return .waiting("Swarm to answer") }
        var missing: [String] = []
        for service in swarm.services {
            switch judge(service, swarm.tasks(of: service), earlier: earlier) {
            case .done: continue
            case .waiting(let what): missing.append(what)
            case .failed(let defeat): return .failed(defeat)
            }
        }
        return missing.isEmpty ? .done : .waiting(missing.joined(separator: ", "))
    }

    /// What a service that was rolled back still lacks; nil once its version before serves.
    package func lack(of name: String, in swarm: SwarmListing) -> String? {
        guard let service = swarm.services.first(where: { short($0.spec.name) == name }) else { return nil }
        let tasks = swarm.tasks(of: service)
        let running = tasks.count(where: \.isServing)
        let wanted = service.wanted(among: tasks)
        // Of several tasks some may still be of the version that failed.
        let isWhole = running >= wanted && (wanted < 2 || service.updateStatus?.state != .rollbackStarted)
        return isWhole ? nil : "\(name) \(running) of \(wanted)"
    }

    /// What ended or waiting tasks complain of, by service; later ones of a service count. Swarm forgets tasks soon, so
    /// a follower keeps what it has seen.
    package func complaints(_ swarm: SwarmListing, earlier: Set<String>) -> [String: Complaint] {
        swarm.tasks.reversed().reduce(into: [:]) { all, task in
            guard !earlier.contains(task.id), !task.error.isEmpty else { return }
            let complaint = Complaint(task: task.id, node: task.host, words: task.error)
            all[short(task.service)] = all[short(task.service)]?.followed(by: complaint) ?? complaint
        }
    }

    /// Tasks on their way up. Swarm forgets one that does not get there, and gives out no log of it before it does.
    package func young(_ swarm: SwarmListing, earlier: Set<String>) -> [Young] {
        swarm.tasks.filter { !earlier.contains($0.id) && $0.state == .starting }
            .map { Young(service: short($0.service), task: $0.id, node: $0.host) }
    }

    /// A task that starts, and the host name of its node.
    package struct Young: Sendable, Equatable {
        package var service: String
        package var task: String
        package var node: String
    }

    /// What a task that does not come up has to say for itself.
    package struct Said: Sendable, Equatable {
        /// The last lines of its log.
        package var lines: String?
        /// What its health check said last.
        package var check: String?

        package init(lines: String? = nil, check: String? = nil) {
            self.lines = lines
            self.check = check
        }

        /// A container that is gone says nothing any more; what it said before still counts.
        package mutating func take(_ new: Said?) {
            lines = new?.lines ?? lines
            check = new?.check ?? check
        }

        package var words: [String] { [lines, check].compactMap(\.self) }
    }

    /// The container of a task, asked on its own host.
    package static func container(of task: String) -> Command {
        Command(
            "docker",
            ["ps", "-aq", "--no-trunc", "--filter", "label=com.docker.swarm.task.id=\(task)"],
            timeout: 10
        )
    }

    /// What its last health check said, such as `health check: exit code 1: no answer`.
    package static func health(of container: String) -> Command {
        let format =
            "{{if .State.Health}}{{range .State.Health.Log}}health check: exit code {{.ExitCode}}: {{.Output}}\n{{end}}{{end}}"
        return Command("docker", ["inspect", "--format", format, container], timeout: 10)
    }

    private var isOfStack: Bool { if case .stack = subject { true } else { false } }

    /// Below its stack a service needs no more than its own name.
    private func short(_ service: String) -> String {
        guard case .stack(let stack) = subject, service.hasPrefix("\(stack)_") else { return service }
        return String(service.dropFirst(stack.count + 1))
    }

    /// A task, the host name of its node, and its words.
    package struct Complaint: Sendable, Equatable {
        package var task: String
        package var node: String
        package var words: String

        package init(task: String, node: String = "", words: String) {
            self.task = task
            self.node = node
            self.words = words
        }

        /// Why a task ended tells more than what the next one waits for.
        package func followed(by next: Complaint) -> Complaint { next.node.isEmpty && !node.isEmpty ? self : next }
    }

    private func judge(_ service: Docker.Service, _ tasks: [SwarmListing.Task], earlier: Set<String>) -> Judgement {
        let name = short(service.spec.name)
        // The deployment has seen it to its end.
        if isOfStack, service.spec.labels?[Labels.run] != nil { return .done }
        let failed = tasks.filter { !earlier.contains($0.id) && $0.hasFailed }
        let words = failed.first?.error
        let state = service.updateStatus?.state
        if let ending = state.flatMap({ Self.endings[$0] }) {
            let reason = words ?? service.updateStatus?.message ?? "Swarm gives no reason"
            let isRolledBack = state != .paused && state != .rollbackPaused
            return .failed(
                Defeat(
                    service: name,
                    reason: "\(ending): \(reason)",
                    task: failed.first?.id,
                    isRolledBack: isRolledBack
                )
            )
        }
        let running = tasks.filter { ($0.isServing || $0.hasFinished) && isAsked($0, earlier) }
        let count = running.count
        let wanted = service.wanted(among: tasks)
        if state == .updating {
            let new = isOfStack ? running.count { !earlier.contains($0.id) } : count
            // Swarm takes an update for good only when its tasks have run for a while.
            if new >= wanted { return .waiting("\(name) to stay up") }
            return .waiting("\(name) \(new) of \(wanted)\(Self.complaint(tasks))")
        }
        if count >= wanted {
            // What Swarm lists on a host that is down does not end before it is back.
            let isEnding = tasks.contains { $0.state == .running && $0.node?.status?.state != .down }
            guard wanted == 0, case .service = subject, isEnding else { return .done }
            return .waiting("\(name) to stop")
        }
        if failed.count >= Self.patience {
            return .failed(Defeat(service: name, reason: words ?? "its tasks fail", task: failed.first?.id))
        }
        return .waiting("\(name) \(count) of \(wanted)\(Self.complaint(tasks))")
    }

    /// States of an update that does not come to its end.
    private static let endings: [Docker.UpdateState: String] = [
        .rollbackStarted: "Swarm rolled it back", .rollbackCompleted: "Swarm rolled it back",
        .rollbackPaused: "Swarm could not roll it back", .paused: "Swarm paused the update",
    ]

    /// Why a task finds no host.
    private static func complaint(_ tasks: [SwarmListing.Task]) -> String {
        let stuck = tasks.first {
            $0.desired == .running && $0.state == .pending && !$0.error.isEmpty
        }
        return stuck.map { " (\($0.error))" } ?? ""
    }

    /// Whether a running task is one that the change is to bring.
    private func isAsked(_ task: SwarmListing.Task, _ earlier: Set<String>) -> Bool {
        switch subject {
        case .service(_, .restart): !earlier.contains(task.id)
        case .service(_, .move(let host)): task.host == host
        default: true
        }
    }
}

extension Docker.Service {
    /// A global service has a task on each host that takes it.
    fileprivate func wanted(among tasks: [SwarmListing.Task]) -> Int {
        spec.mode?.replicated.map { $0.replicas ?? 1 }
            ?? Set(tasks.filter { [.running, .ready].contains($0.desired) }.map(\.host)).count
    }
}

extension SwarmListing.Task {
    /// Its host may still have the network that a removed stack of the same name had; the next task finds the new one.
    fileprivate var hasFailed: Bool {
        hasEnded && !error.isEmpty && Docker.Task.Cause(error: error) != .addressOutsideSubnet
    }
}
