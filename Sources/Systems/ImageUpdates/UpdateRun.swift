package import EngineTypes
internal import Estate
package import FoundationEssentials

/// One update of one unit. Pure: what Swarm shows goes in, the next step comes out, so any leader can continue it.
package struct UpdateRun: Sendable, Equatable, Codable {
    /// The parts of the time that tasks get to start, in seconds.
    private enum Timeouts {
        static let base = 300.0
        static let perJob = 1800.0
        static let perTask = 15.0
    }

    package enum Phase: String, Sendable, Codable { case updating, goingBack, over }

    package enum Step: Sendable, Equatable {
        case write(service: String)
        case wait(String)
        /// All tasks run the image that is wanted.
        case serving
        /// - Parameter isSure: whether the image itself ran and failed.
        case failed(String, isSure: Bool)
        /// Somebody has deployed another image, or removed a service.
        case overtaken
    }

    package var stack: String
    package var services: [String]
    package var routes: [String]
    package var offer: UpdateMemory.Offer
    /// As Swarm gets them: either may be a copy.
    package var image: String
    package var before: String
    package var began: Date
    /// Seconds.
    package var trial: Int
    package var isOwn: Bool
    package var mark: RestorePoint?
    /// The tasks that were there when this phase began.
    package var known: [String] = []
    /// Server errors of its routes in the ten minutes before.
    package var errorsBefore = 0
    /// The routes whose front page was no server error before.
    package var probed: [String] = []
    package var phase = Phase.updating
    /// Why it went back.
    package var failure: String?
    package var outcome: String?
    /// Not even the image before runs.
    package var isStranded = false

    package init(_ unit: UpdateUnit, _ offer: UpdateMemory.Offer, image: String, before: String, now: Date) {
        stack = unit.settings.stack
        services = unit.services.map(\.spec.name)
        routes = unit.routes
        self.offer = offer
        self.image = image
        self.before = before
        began = now
        trial = unit.settings.rule.trial
        isOwn = unit.isOwn
    }

    /// What tells the run of a job in this update from others.
    package var label: String { "update-\(Int(began.timeIntervalSince1970))" }

    package func next(services all: [Docker.Service], tasks: [Docker.Task]) -> Step {
        let own = services.compactMap { name in all.first { $0.spec.name == name } }
        let expected = [offer.from, offer.image].map(ImageReference.init)
        guard own.count == services.count, own.contains(where: { !$0.isJob && expected.contains($0.origin) }) else {
            return .overtaken
        }
        return phase == .updating ? forward(own, tasks) : backward(own.filter { !$0.isJob }, tasks)
    }

    private func forward(_ services: [Docker.Service], _ tasks: [Docker.Task]) -> Step {
        for service in services {
            let name = service.spec.name
            let new = tasks.filter { $0.service == service.id && $0.image == image && !known.contains($0.id) }
            if let task = (service.isJob ? new.newest : new).first(where: {
                [.failed, .rejected].contains($0.status?.state)
            }) {
                let words = task.cause == .unhealthy ? "its health check failed" : task.defeat
                return .failed("\(name): \(words ?? "it failed")", isSure: task.status?.state == .failed)
            }
            if !service.mayEnd, new.count(where: \.isComplete) >= 3 {
                return .failed("\(name) ends again and again", isSure: true)
            }
            guard service.origin == ImageReference(offer.image),
                !service.isJob || !new.isEmpty || service.spec.labels?[Labels.run] == label
            else {
                guard !new.isEmpty else { return .write(service: name) }
                return service.isRolledBack ? .failed("\(name) was rolled back", isSure: true) : .overtaken
            }
            if !Self.isDone(service, service.isJob ? new : tasks) { return .wait("\(name) starts") }
        }
        return .serving
    }

    /// All at once. Jobs do not run again: nothing touches data by itself.
    private func backward(_ services: [Docker.Service], _ tasks: [Docker.Task]) -> Step {
        if let service = services.last(where: { $0.origin == ImageReference(offer.image) || $0.isRolledBack }) {
            return .write(service: service.spec.name)
        }
        let failed = tasks.filter { $0.status?.state == .failed && $0.image != image && !known.contains($0.id) }
        if failed.count >= 3 { return .failed(failed[0].defeat ?? "it fails", isSure: true) }
        return services.first { !Self.isDone($0, tasks) }.map { .wait("\($0.spec.name) goes back") } ?? .serving
    }

    private static func isDone(_ service: Docker.Service, _ tasks: [Docker.Task]) -> Bool {
        let own = tasks.filter { $0.service == service.id }
        let done = own.count {
            $0.image == service.image && ($0.isComplete && service.mayEnd || $0.isServing && !service.isJob)
        }
        return done >= service.tasks?.desired ?? 1 && !own.contains { $0.isServing && $0.image != service.image }
    }

    /// Seconds after which tasks that still do not run count as failed.
    package func deadline(_ all: [Docker.Service]) -> Double {
        all.filter { services.contains($0.spec.name) }.reduce(Timeouts.base) { sum, service in
            let pauses =
                Double(service.spec.taskTemplate?.containerSpec?.health?.startPeriod ?? 0)
                + Double(service.spec.update?.delay ?? 0)
            return sum
                + (service.isJob
                    ? Timeouts.perJob : Double(service.tasks?.desired ?? 1) * (pauses / 1e9 + Timeouts.perTask))
        }
    }

    /// Whether so many server errors since the update are more than its routes had before.
    package func isWorse(errors: Int) -> Bool {
        errors >= 3 && Double(errors) > Double(errorsBefore) * max(1, Double(trial) / 120)
    }
}

extension Docker.Service {
    fileprivate var isRolledBack: Bool { updateStatus?.state?.isRollback ?? false }
}
