import Engines
import Estate
import FoundationEssentials

/// A task that exited with code 0, so Swarm does not replace it. Most servers also exit with 0 when Docker stops, and
/// those must be restarted. This type only decides and has no side effects.
struct CompletedTask: Sendable {
    enum Verdict: Equatable { case unknown, finished, stopped }

    let service: Docker.Service
    let task: Docker.Task
    private let node: Docker.Node?

    /// Returns nil if the service has no completed task, or if that task is already recorded as finished.
    init?(of service: Docker.Service, tasks: [Docker.Task], nodes: [Docker.Node]) {
        guard let known = service.spec.labels?[Labels.ended], service.updateStatus?.state != .updating else {
            return nil
        }
        let complete = tasks.filter { $0.service == service.id && $0.desiredState != .remove }.newest.filter(
            \.isComplete
        )
        guard let task = complete.max(by: { $0.status?.timestamp ?? "" < $1.status?.timestamp ?? "" }), task.id != known
        else { return nil }
        self.service = service
        self.task = task
        node = nodes.first { $0.id == task.node }
    }

    /// Decides whether the task finished by itself or was stopped with Docker. Docker reports the exit either before it
    /// stops or after it has restarted.
    ///
    /// - Parameter docker: the start time of the Docker daemon on the task's host, or nil if it is unknown.
    func verdict(docker: Date?, now: Date) -> Verdict {
        guard let start = task.created.flatMap(DockerTime.parse),
            let end = task.status?.timestamp.flatMap(DockerTime.parse),
            node?.isReady == true
        else { return .stopped }
        guard let docker else { return .unknown }
        return docker > start ? .stopped : now > end + 120 ? .finished : .unknown
    }
}
