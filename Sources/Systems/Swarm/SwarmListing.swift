package import EngineTypes
import Estate
import Planning

/// A Swarm manager's lists of services, tasks and nodes, with each task linked to its service and node.
package struct SwarmListing: Sendable {
    package struct Task {
        package var id: String
        package var service: String
        /// The task's name, such as `site_web.1`, or `site_web.NODE` for a global service.
        package var name: String
        package var node: Docker.Node?
        package var desired: Docker.TaskState?
        package var state: Docker.TaskState?
        package var error: String
        /// Whether the task has completed successfully and will not be replaced.
        package var hasFinished: Bool
        package var isFalseStart = false

        package var host: String { node?.name ?? "" }
        package var isServing: Bool { desired == .running && state == .running }
        package var hasEnded: Bool {
            [.complete, .shutdown, .failed, .rejected, .remove, .orphaned].contains(state)
        }
    }

    package private(set) var services: [Docker.Service]
    package let nodes: [Docker.Node]
    /// The tasks of the listed services, newest first.
    package private(set) var tasks: [Task]

    package var taskIdentifiers: Set<String> { Set(tasks.map(\.id)) }

    /// Reads the services, tasks and nodes from a Swarm manager.
    ///
    /// - Parameter isWanted: selects the services to include.
    package init(of docker: some Docker.SwarmSource, where isWanted: (Docker.Service) -> Bool = { _ in true })
        async throws
    {
        let services = try await docker.services().filter(isWanted)
        let tasks = services.isEmpty ? [] : try await docker.tasks(filters: ["service": services.map(\.id)])
        self.init(services: services, tasks: tasks, nodes: try await docker.nodes())
    }

    package init(services: [Docker.Service], tasks: [Docker.Task], nodes: [Docker.Node]) {
        self.services = services.sorted { $0.spec.name < $1.spec.name }
        self.nodes = nodes
        let names = Dictionary(services.map { ($0.id, $0.spec.name) }) { first, _ in first }
        let finished = Set(services.flatMap { $0.finished(among: tasks) }.map(\.id))
        self.tasks = tasks.sorted { $0.created ?? "" > $1.created ?? "" }.compactMap { task in
            guard let service = names[task.service ?? ""] else { return nil }
            return Task(
                id: task.id,
                service: service,
                name: "\(service).\(task.slot.map(String.init) ?? task.node ?? "")",
                node: nodes.first { $0.id == task.node },
                desired: task.desiredState,
                state: task.status?.state,
                error: task.explainedError ?? "",
                hasFinished: finished.contains(task.id),
                isFalseStart: task.isFalseStart
            )
        }
    }

    /// Returns the part of the listing that concerns some of its services.
    package func keeping(_ isWanted: (Docker.Service) -> Bool) -> SwarmListing {
        var part = self
        part.services = services.filter(isWanted)
        let names = Set(part.services.map(\.spec.name))
        part.tasks = tasks.filter { names.contains($0.service) }
        return part
    }

    package func tasks(of service: Docker.Service) -> [Task] { tasks.filter { $0.service == service.spec.name } }
}

extension Docker.Service {
    /// Returns the tasks that have completed and will not be replaced. A service with routes has none, because it must
    /// keep running.
    package func finished(among tasks: [Docker.Task]) -> [Docker.Task] {
        guard mayEnd, spec.labels?[Labels.routes] == nil else { return [] }
        return tasks.filter { $0.service == id && $0.desiredState != .remove }.newest.filter(\.isComplete)
    }
}
