import Engines
import Estate
import FoundationEssentials

/// A task that ended well, and that Swarm therefore does not replace. Most servers end well too when their Docker stops: those must
/// run again. Pure.
struct Ending: Sendable {
    enum Verdict: Equatable { case unknown, finished, stopped }

    let service: Docker.Service
    let task: Docker.Task
    private let node: Docker.Node?

    /// Nil where there is none, or it is known to have finished.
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

    /// The task's end is reported before its Docker goes, or when that is back.
    ///
    /// - Parameter docker: when the one that runs on its host was started; nil when nobody says.
    func verdict(docker: Date?, now: Date) -> Verdict {
        guard let start = task.created.flatMap(DockerTime.parse),
            let end = task.status?.timestamp.flatMap(DockerTime.parse),
            node?.isReady == true
        else { return .stopped }
        guard let docker else { return .unknown }
        return docker > start ? .stopped : now > end + 120 ? .finished : .unknown
    }
}
