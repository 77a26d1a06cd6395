import Escaping
import Estate
import FoundationEssentials
package import Systems

/// Builds the reports for a limited user. Each starts empty and copies only the fields that are named here, so a new
/// field stays empty until somebody adds it.
extension StackScope {
    package func limited(_ all: EstateStatus) -> EstateStatus {
        let services: [ServiceStatus] = all.services.filter { stacks.contains($0.stack) }.map { copy(service: $0) }
        let routes: [RouteStatus] = all.routes.filter { owns(service: $0.service) }.map { copy(route: $0) }
        let hosts: [HostStatus] = all.hosts.map { HostStatus(name: $0.name, address: "", answered: $0.answered) }
        let removed: [String] = limit.stacks.keys.filter { !stacks.contains($0) }.sorted()
        var status = EstateStatus(estate: all.estate, at: all.at, hosts: hosts, services: services, routes: routes)
        status.verdict = Verdict.judge(services: services, routes: routes, removedStacks: removed)
        status.isPartial = all.isPartial
        return status
    }

    package func limited(_ all: EstateContainers) -> EstateContainers {
        let own: [ContainerStatus] = all.containers.filter { stacks.contains($0.stack) }
        var report = EstateContainers(containers: own.map { copy(container: $0) })
        report.missing = all.missing.mapValues { _ in "it does not respond" }
        return report
    }

    /// A volume that another stack uses too is listed without that stack's containers.
    package func limited(_ all: EstateVolumes) -> EstateVolumes {
        EstateVolumes(engine: all.engine, volumes: all.volumes.compactMap { copy(volume: $0) }, removed: [])
    }

    package func limited(_ all: DailyMetrics) -> DailyMetrics {
        var day = DailyMetrics(now: Date(timeIntervalSince1970: 0))
        day.end = all.end
        for (name, series) in all.services {
            guard let stack = stack(ofService: name) else { continue }
            let first: Int = start(of: stack)
            func recent(_ values: [Double?]) -> [Double?] {
                values.indices.map { index -> Double? in
                    all.begin + index * DailyMetrics.step < first ? nil : values[index]
                }
            }
            var own = DailyMetrics.Service()
            own.ran = recent(series.ran)
            own.processor = recent(series.processor)
            own.memory = recent(series.memory)
            day.services[name] = own
        }
        return day
    }

    /// - Parameter service: the service that `all` describes, if any.
    package func limited(_ all: ConsoleDetails, service: String?) -> ConsoleDetails {
        var details = ConsoleDetails()
        if let service, owns(service: service), let found = all.service {
            var own = ServiceDetails(environment: [], label: nil)
            own.variables = found.variables
            own.mounts = found.mounts
            own.isClassified = found.isClassified
            details.service = own
        }
        details.stacks = all.stacks?.filter { stacks.contains($0.key) }.mapValues { copy(record: $0) }
        details.jobs = all.jobs?.compactMap { copy(job: $0) }
        details.updates = all.updates?.compactMap { copy(update: $0) }
        details.edges = all.edges?.map { copy(edge: $0) }
        details.guards = all.guards?.filter { owns(route: $0.key) }
        return details
    }

    private func copy(service: ServiceStatus) -> ServiceStatus {
        var own = ServiceStatus(
            id: service.id,
            stack: service.stack,
            service: service.service,
            image: service.image,
            running: service.running,
            desired: service.desired,
            update: service.update,
            problem: service.problem.map { screened($0) },
            paused: service.paused
        )
        own.outcome = service.outcome
        own.hold = service.hold.map { ServiceStatus.Hold(reason: screened($0.reason), command: screened($0.command)) }
        if let found = service.images {
            var images = ServiceStatus.Images()
            images.new = found.new
            images.link = found.link
            images.refusal = found.refusal.map { screened($0) }
            images.canGoBack = found.canGoBack
            own.images = images
        }
        return own
    }

    /// It names no database, because several stacks can share one.
    private func copy(record: StackRecord) -> StackRecord {
        var own = StackRecord(databases: [], mounts: record.mounts, history: ReleaseHistory(stack: ""))
        own.rollbackTargets = record.rollbackTargets
        own.mounts.removeAll { screened($0) != $0 }
        own.releases = record.releases.map { (release: ReleaseSummary) -> ReleaseSummary in
            var shown = release
            shown.changes = release.changes.map { screened($0) }
            shown.reason = release.reason.map { screened($0) }
            shown.relapse = release.relapse.map { screened($0) }
            return shown
        }
        return own
    }

    private func copy(route: RouteStatus) -> RouteStatus {
        var own = RouteStatus(host: route.host, service: route.service, upstreams: route.upstreams)
        own.problem = route.problem.map { screened($0) }
        own.failure = route.failure.map { screened($0) }
        own.works = route.works
        own.isLate = route.isLate
        return own
    }

    private func copy(container: ContainerStatus) -> ContainerStatus {
        var own = ContainerStatus(
            host: container.host,
            stack: container.stack,
            service: container.service,
            id: container.id,
            name: container.name,
            image: container.image,
            state: container.state,
            health: container.health,
            since: container.since
        )
        own.memory = container.memory
        own.processorTime = container.processorTime
        return own
    }

    private func copy(volume: VolumeStatus) -> VolumeStatus? {
        let users: [VolumeStatus.User] = volume.users.filter { owns(service: $0.container.bytes(before: ".")) }
        guard !users.isEmpty else { return nil }
        var own = VolumeStatus(name: volume.name, host: volume.host, holders: volume.holders, users: users)
        own.size = volume.size
        own.growth = volume.growth
        own.quota = volume.quota
        return own
    }

    private func copy(job: JobStatus) -> JobStatus? {
        guard let stack = stack(ofService: job.service) else { return nil }
        var own = JobStatus(name: job.name, service: job.service, at: job.at, next: job.next)
        own.timezone = job.timezone
        let first = Double(start(of: stack))
        for run in job.runs where run.start.timeIntervalSince1970 >= first {
            var shown = JobRun(job: run.job, id: run.id, start: run.start)
            shown.state = run.state
            shown.end = run.end
            shown.host = run.host
            shown.reason = run.reason.map { screened($0) }
            shown.exitCode = run.exitCode
            shown.log = run.log
            own.runs.append(shown)
        }
        return own
    }

    private func copy(update: UpdateStatus) -> UpdateStatus? {
        guard stacks.contains(update.stack), update.services.allSatisfy({ owns(service: $0) }) else { return nil }
        var own = UpdateStatus(
            name: update.name,
            stack: update.stack,
            services: update.services,
            policy: update.policy,
            image: update.image
        )
        own.state = update.state
        own.reason = update.reason.map { screened($0) }
        own.higherTag = update.higherTag
        own.higherMinorTag = update.higherMinorTag
        own.isHigherMajor = update.isHigherMajor
        if let found = update.new {
            var new = UpdateStatus.New(image: found.image, change: found.change, since: found.since)
            new.link = found.link
            new.caution = found.caution.map { screened($0) }
            new.rehearsal = found.rehearsal.map { screened($0) }
            own.new = new
        }
        return own
    }

    private func copy(edge: EdgeStatus) -> EdgeStatus {
        let names: [String] = ownRoutes.map { RouteKey($0).name }
        return EdgeStatus(host: edge.host, certificates: edge.certificates.filter { names.contains($0.name) })
    }
}
