import EngineTypes
import Escaping
import Estate
import Planning

/// The services that a release has changed, with their new tasks. A service that the release leaves as it is cannot
/// fail it, so a stack with a broken worker can still get a new page.
struct ReleaseTasks {
    /// The components of the deadline for tasks to start, in seconds.
    private enum Timeouts {
        static let base = 300.0
        static let perJob = 1800.0
        static let perTask = 15.0
    }

    /// After this many tasks have ended, a service that should keep running counts as broken.
    private static let endedTasksLimit = 3

    private let release: Release
    private let seen: ReleaseTrial.Observation
    let changed: [Docker.Service]
    /// The tasks of the stack that have been created since the services were last written.
    let new: [Docker.Task]

    init(_ release: Release, _ seen: ReleaseTrial.Observation) {
        let known = Set(release.known)
        let new: [Docker.Task] = seen.tasks.filter { !known.contains($0.id) }
        self.release = release
        self.seen = seen
        self.new = new
        changed = seen.services.filter { (service: Docker.Service) -> Bool in
            if let restored = release.restored { return restored.contains(service.spec.name) }
            let hasNewTask: Bool = new.contains { $0.service == service.id }
            guard !service.isJob else { return hasNewTask }
            // After Swarm's own rollback, the service has its earlier version again.
            if service.hasFailedUpdate, hasNewTask { return true }
            return release.before[service.spec.name] != ServiceVersion(service)
        }
    }

    var listing: SwarmListing { SwarmListing(services: changed, tasks: seen.tasks, nodes: seen.nodes) }

    var identifiers: [String] { seen.tasks.map(\.id) }

    var serving: Set<String> {
        let services: [String] = changed.map(\.id)
        return Set(seen.tasks.filter { $0.isServing && services.contains($0.service ?? "") }.map(\.id))
    }

    func hasNewServingTask(_ service: Docker.Service) -> Bool { tasks(of: service).contains(where: \.isServing) }

    /// Returns the failures that Swarm tolerates: a failed job, a service that keeps exiting, and any crash during the
    /// trial of an image that nobody is watching.
    var failure: RollOut.StartFailure? {
        for service in changed {
            let name: String = service.spec.name.trimmingBytePrefix("\(release.stack)_")
            // A job may be retried, so only its latest attempts count. A deployment has judged its jobs itself.
            let decisive: [Docker.Task] = service.isJob ? tasks(of: service).newest : tasks(of: service)
            let isStrict = release.phase == .checking && (release.image != nil || service.isJob && release.isIncomplete)
            if isStrict, let task = decisive.first(where: { [.failed, .rejected].contains($0.status?.state) }) {
                let reason: String? = task.cause == .unhealthy ? "its health check failed" : task.terminalFailure
                return RollOut.StartFailure(service: name, reason: reason ?? "it failed", task: task.id)
            }
            let ended: [Docker.Task] = decisive.filter(\.isComplete)
            if !service.mayEnd, ended.count >= Self.endedTasksLimit {
                return RollOut.StartFailure(service: name, reason: "it keeps exiting", task: ended.last?.id)
            }
        }
        return nil
    }

    /// The full name of a job that has been started for the release and has not ended.
    var runningJob: String? {
        let jobs: [Docker.Service] = changed.filter(\.isJob)
        return jobs.first { job in tasks(of: job).contains { $0.terminalFailure == nil && !$0.isComplete } }?.spec.name
    }

    /// Whether a job is running, or a host is pulling the image for a new task.
    var isWorking: Bool {
        let jobs: [String] = changed.filter(\.isJob).map(\.id)
        return new.filter { $0.desiredState != .shutdown }.contains { task in
            task.status?.state == .preparing || (task.status?.state == .running && jobs.contains(task.service ?? ""))
        }
    }

    /// Whether every service has what the operator's command was to give it. Swarm may have rolled one back since.
    var isDeployed: Bool {
        guard let deployment = release.deployment else { return true }
        return deployment.configurations.allSatisfy { (name: String, configuration: String) -> Bool in
            guard let service = seen.services.first(where: { $0.spec.name == name }) else { return false }
            let image: String? = deployment.images[name]
            return service.spec.labels?[Labels.configuration] == configuration
                && image.map { ImageReference(ImageReference.origin(of: $0)) == service.origin } != false
        }
    }

    /// Whether Swarm is still replacing or monitoring tasks. It would roll the service back if one failed now.
    var isSwarmUpdating: Bool { changed.contains { !$0.isJob && $0.updateStatus?.state == .updating } }

    /// Whether Swarm has declared the update of every changed service complete.
    var hasSwarmCompleted: Bool { changed.allSatisfy { $0.isJob || $0.updateStatus?.state == .completed } }

    /// Sentences about the unchanged services that lack tasks.
    var remarks: [String] {
        let unchanged = seen.services.filter { service in !service.isJob && !changed.contains { $0.id == service.id } }
        return unchanged.compactMap { (service: Docker.Service) -> String? in
            let running: Int = seen.tasks.count { $0.service == service.id && $0.isServing }
            let wanted: Int = service.spec.mode?.replicated?.replicas ?? 0
            guard running + service.finished(among: seen.tasks).count < wanted else { return nil }
            return "\(service.spec.name) runs \(running) of \(wanted) replicas; see `trivet logs \(service.spec.name)`"
        }
    }

    /// The time without progress after which tasks that still do not run count as failed.
    var deadline: Duration {
        let base: Double = max(Timeouts.base, Double(release.deployment?.timeout ?? 0))
        let trial: Double = release.image == nil ? 0 : Double(release.trial)
        return .seconds(changed.map(Self.secondsToStart).reduce(base + trial, +))
    }

    private static func secondsToStart(_ service: Docker.Service) -> Double {
        guard !service.isJob else { return Timeouts.perJob }
        let startPeriod = Double(service.spec.taskTemplate?.containerSpec?.health?.startPeriod ?? 0)
        let updateDelay = service.hasUpdateOverride ? 0 : Double(service.spec.update?.delay ?? 0)
        let nanosecondsPerSecond = 1e9
        let perTask = (startPeriod + updateDelay) / nanosecondsPerSecond + Timeouts.perTask
        return Double(service.tasks?.desired ?? 1) * perTask
    }

    private func tasks(of service: Docker.Service) -> [Docker.Task] { new.filter { $0.service == service.id } }
}
