package import EngineTypes
package import Estate

/// Makes a stack a plannable resource, which is deployed through one Swarm manager.
extension Stack: ResourceValue {
    package static let kind = "stack"
    /// The observation of a stack that is not deployed.
    package static let absent = Observation(json: #"{"services":[],"published":{}}"#)

    package struct Observed: Codable, Sendable, Equatable {
        package struct Service: Codable, Sendable, Equatable {
            package var name: String
            /// The image reference, including the digest that Swarm adds.
            package var image: String
            package var replicas: Int?
            /// The value of Trivet's configuration label. It is empty if Trivet did not deploy the service.
            package var configuration: String
            /// Swarm's UpdateStatus.State, such as `completed` or `rollback_completed`.
            package var update: Docker.UpdateState?
            /// Whether the service is paused. It then runs no tasks, and `replicas` is the count that resuming
            /// restores.
            package var isPaused: Bool
            /// Whether the service has the label ``Labels/pausedByFile``.
            package var isPausedByFile: Bool?
            /// The published host ports, by container port such as `80/tcp`. The value is 0 if Docker assigns the port.
            package var ports: [String: Int]?
            /// The health check's timeout in nanoseconds, if the service sets one.
            package var healthTimeout: Int?
            /// Whether the service was deployed without ``HealthRetries``.
            package var lacksHealthRetries: Bool?
            /// The condition of the restart policy, such as `any`.
            package var restart: String?
            /// The value of the service's ``Labels/ended`` label.
            package var ended: String?
            package var runningTasks: Int?
            package var hasImageVolumes: Bool?
            /// The delay of the restart policy, in nanoseconds.
            package var restartDelay: Int?
            /// The address that ``DatabaseHost/name`` has in the service's containers.
            package var databaseAddress: String?
            package var leavesLostHost: Bool?
            /// The labels that describe the service's files on hosts, or nil if it has none.
            package var fileLabels: [String: String]?
            /// The digest of the service's registry login, from its ``Labels/login`` label.
            package var login: String?
            package var hold: DataHold?
            /// The value of the service's ``Labels/mountedFiles`` label.
            package var mountedFiles: String?
            /// The value of the service's ``Labels/declaredImage`` label.
            package var declaredImage: String?
            /// The service's current privileges. They are queried only if the stack needs a deployment.
            package var privileges: [Privilege]?

            package init(
                name: String,
                image: String,
                replicas: Int?,
                configuration: String,
                isPaused: Bool = false,
                ports: [String: Int]? = nil,
                healthTimeout: Int? = nil
            ) {
                self.name = name
                self.image = image
                self.replicas = replicas
                self.configuration = configuration
                self.isPaused = isPaused
                self.ports = ports
                self.healthTimeout = healthTimeout
            }
        }
        package var services: [Service]
        /// The current registry digest of each image. An image is absent if it was not looked up or the lookup failed.
        package var published: [String: String]
        /// The image digests that automatic updates have rejected for this stack.
        package var refused: [String]?
        /// The images that the stack has run, newest first. They are read only if a line has no running image.
        package var past: [PastImage]?
        /// Warnings about registries, such as rejected logins and rate limits.
        package var warnings: [String]?
        /// The answer to ``Stack/asksForImageVolumes``.
        package var needsImageVolumes: Bool?

        package init(services: [Service], published: [String: String] = [:]) {
            self.services = services
            self.published = published
        }
    }

    package func change(from observed: Observed, in context: PlanContext) -> Change? {
        deployment(over: observed) ?? loginChange(from: observed)
    }

    /// Returns the change that deploys the stack over its running services, or nil if no deployment is needed.
    package func deployment(over observed: Observed) -> Change? {
        guard var change = difference(from: observed) else { return nil }
        change.details += loginChange(from: observed)?.details ?? []
        let images = images(from: observed)
        if !images.isEmpty { change.images = images }
        let risky = riskyImages(over: observed)
        if !risky.isEmpty {
            let names = risky.keys.sorted().joined(separator: ", ")
            var caution = "a new image of \(names) may migrate the stack's data, which the old image may not read"
            let places: [String] = Set(services.flatMap { $0.hostData ?? [] }).sorted()
            if !places.isEmpty { caution += "; only a backup can bring back \(places.joined(separator: ", ").visible)" }
            change.caution = change.caution.map { "\($0); \(caution)" } ?? caution
            if !observed.services.isEmpty { change.riskyImages = risky }
        }
        let privileges = privilegeChanges(from: observed)
        if !privileges.isEmpty { change.privileges = privileges }
        return change
    }

    private func difference(from observed: Observed) -> Change? {
        guard !observed.services.isEmpty else {
            if isPausedInFile == true, deployedServices.isEmpty { return nil }
            let created: [String] = deployedServices.map { "\($0.name): \(words($0, observed))" }
            return Change(.create, "deploy", details: created + closingLines(over: observed))
        }
        var details: [String] = []
        for service in deployedServices {
            let deployed = observed.services.first { $0.name == service.name }
            guard let deployed else {
                details.append("\(service.name): new, \(words(service, observed))")
                continue
            }
            details += differences(service, deployed, observed)
        }
        let gone = observed.services.filter { deployed in !services.contains { $0.name == deployed.name } }
        details += gone.map { "\($0.name): removed, with its \($0.replicas ?? 1) task(s)" }
        guard !details.isEmpty else { return nil }
        let caution = gone.isEmpty ? nil : "removes \(gone.map(\.name).joined(separator: ", "))"
        return Change(.change, "update", details: details + closingLines(over: observed), caution: caution)
    }

    /// Returns the lines of a plan that follow the changes of the services.
    private func closingLines(over observed: Observed) -> [String] {
        let added = deployedServices.filter { service in !observed.services.contains { $0.name == service.name } }
        let awaitsMove = added.contains { pause(of: $0, among: observed.services) == .byCommand }
        let move: [String] = awaitsMove ? ["new services are paused until `trivet move \(name)`"] : []
        return remarks + move + jobs
    }

    private var jobs: [String] {
        guard deployedServices.contains(where: \.isJob) else { return [] }
        return rounds.joined().filter(\.isJob).map { job in
            let waiting = services.filter { $0.needs.contains(job.name) }.map(\.name).joined(separator: ", ")
            return "\(job.name): runs once" + (waiting.isEmpty ? "" : ", before \(waiting)")
        }
    }

    private func differences(_ service: Service, _ deployed: Observed.Service, _ observed: Observed) -> [String] {
        var details: [String] = []
        let old = deployed.origin
        let new = ImageReference(service.image)
        let published = observed.published[service.image]
        let kept = kept(of: service, observed)
        let stays = kept == deployed.image || (service.isJob && kept != nil)
        if let change = imageChange(of: service, deployed, observed) { details.append(change) }
        if deployed.replicas != service.replicas {
            let old = deployed.replicas.map { "\($0)" } ?? "global"
            let new = service.replicas.map { "\($0)" } ?? "global"
            details.append("\(service.name): replicas \(old) → \(new)")
        }
        details += Self.portChanges(service, deployed)
        if details.isEmpty, deployed.configuration != service.configuration {
            details.append(
                "\(service.name): \(deployed.configuration == service.unfinished ? "has not succeeded yet" : "settings change")"
            )
        }
        if deployed.lacksHealthRetries == true, deployed.replicas != service.replicas {
            details.append("\(service.name): its tasks restart once, so that a slow start is left alone from now on")
        }
        details += service.editLines(over: deployed)
        let willBePaused = pause(of: service, among: observed.services) != nil
        if willBePaused != deployed.isPaused { details.append("\(service.name): \(willBePaused ? "pause" : "resume")") }
        if deployed.hold?.hasRollback == false {
            details.append("\(service.name): no longer waits for an interrupted volume replacement")
        }
        if details.isEmpty, service.fileLabels != deployed.fileLabels ?? [:] { return [service.fileLabelsChange] }
        if details.isEmpty, service.leavesLostHost, deployed.leavesLostHost == false {
            return ["\(service.name): will now be rescheduled as soon as its host is lost; no task restarts"]
        }
        if !details.isEmpty, stays, let published, observed.refuses(published) {
            details.append(
                "\(service.name): keeps its image, because an update rejected the new one. To run it anyway, set `image: \(new.pinned(to: published))`"
            )
        } else if !details.isEmpty, stays, old.tag != new.tag {
            let origin = service.takesReleases == true ? "a token has released" : "`update.tags` allows"
            details.append("\(service.name): stays at \(old.version), which \(origin)")
        }
        if !details.isEmpty, deployed.isPaused, willBePaused { details.append("\(service.name): stays paused") }
        if !details.isEmpty, deployed.update?.isRollback ?? false {
            details.append(
                "\(service.name): Swarm rolled its last update back; see `trivet logs \(name)_\(service.name)`"
            )
        }
        return details
    }

    private static func portChanges(_ service: Service, _ deployed: Observed.Service) -> [String] {
        guard let ports = deployed.ports else { return [] }
        return service.chosenPorts.filter { ports[$0] != 0 }.map { port in
            let old = ports[port].map { "host port \($0)" } ?? "not published"
            return "\(service.name): port \(port): \(old) → one that Docker chooses"
        }
    }

    private func words(_ service: Service, _ observed: Observed) -> String {
        let count = service.replicas.map { "\($0) replica\($0 == 1 ? "" : "s")" } ?? "one on each host"
        return "\(service.image), \(count)\(history(of: service, observed))"
    }
}

extension Stack.Service {
    /// The configuration label of a job that has not succeeded yet. It differs from the final label, so the next plan
    /// runs the job again.
    package var unfinished: String { "unfinished \(configuration)" }

    /// Returns the ports that should be dynamic but still have a fixed host port. Swarm releases a fixed port only
    /// after it is unpublished, and cannot schedule the next task until then.
    package func portsToFree(in deployed: Stack.Observed.Service) -> [String] {
        chosenPorts.filter { (deployed.ports?[$0] ?? 0) != 0 }
    }
}
