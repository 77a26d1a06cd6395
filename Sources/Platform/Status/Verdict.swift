import EngineTypes
import Planning
package import Systems

/// Summarises whether the estate is healthy, and whether it can survive the loss of a host.
package struct Verdict: Sendable, Equatable, Codable {
    package var well: Bool
    package var mayLoseAHost: Bool
    /// The current problems, one sentence each, with the most serious first.
    package var problems: [String]
    /// The first line of `trivet status`. It starts with `all is well` if there are no problems.
    package var line: String
    /// See ``SystemHealth/gaps``.
    package var gaps: [String]?
    /// Says whether visitors are served, such as `all 3 sites work`. It is there only while a host is lost or booting.
    package var sites: String?
    /// Those of the problems that follow from a host that is lost or booting. They come after their causes.
    package var consequences: [String]?

    /// The verdict followed by one line per problem, for use in error messages.
    package var lineWithProblems: String { ([line] + problems).joined(separator: "\n") }

    /// Evaluates the estate's health and fault tolerance from the status of its parts.
    ///
    /// - Parameter servicesProblem: the reason why no Swarm manager could list the services.
    package static func judge(
        hosts: [HostStatus],
        services: [ServiceStatus],
        routes: [RouteStatus],
        storage: StorageStatus? = nil,
        database: DatabaseStatus? = nil,
        servicesProblem: String? = nil
    ) -> Verdict {
        let quorum = Quorum(hosts: hosts)
        var found = ProblemList()
        found.add(quorum.problems, as: severity(of: quorum))
        for host in hosts { addProblems(of: host, to: &found) }
        // Report a failure to list the services only if the Swarm has a quorum. A lost quorum causes that failure and
        // is already reported.
        if let servicesProblem, !quorum.isLost {
            found.add(["no Swarm manager can list the services: \(servicesProblem)"], as: .hostFailure)
        }
        let postgres = PostgresStatus(hosts)
        addProblems(of: storage, database, postgres, to: &found)
        let served: [RouteStatus] = servedRoutes(among: routes, of: services)
        addProblems(ofServices: services, routes: served, to: &found)
        if found.hasEffects { found.add(booting(hosts), as: .booting) }
        if database != nil || postgres != nil || services.contains(where: { $0.keepsFiles == true }) {
            found.add(hosts.compactMap(\.safeguards).problems, as: .overdue)
        }
        let problems = found.sorted
        let servicesMove = quorum.mayLoseAHost && hosts.allSatisfy(\.answered)
        let files =
            storage?.refusal ?? hosts.first { !$0.hasFiles }.map { "shared storage is unavailable on \($0.name)" }
        let others = hosts.lazy.compactMap { host in host.healthReports.lazy.compactMap(\.refusal).first }.first
        let data = files ?? (hosts.count > 1 ? database?.refusal ?? postgres?.refusal : nil) ?? others
        let mayLose = servicesMove && data == nil
        let head = storage?.faultToleranceVerdict ?? "not fault-tolerant"
        let reason = data.map { problems.contains($0) ? "" : ": \($0)" } ?? ""
        let refusal = servicesMove ? head + reason : quorum.refusal(hosts: hosts)
        let isHostAway: Bool = hosts.contains { !$0.answered } || !found.consequences.isEmpty
        let sites: String? = isHostAway ? sites(of: served) : nil
        let parts: [String?] = [sites, health(found), sites == nil ? lateness(of: served) : nil]
        return Verdict(
            well: problems.isEmpty,
            mayLoseAHost: mayLose,
            problems: problems,
            line: (parts.compactMap { $0 } + [mayLose ? services.toleranceSentence : refusal]).joined(separator: "; "),
            gaps: listedGaps(of: hosts),
            sites: sites,
            consequences: found.consequences.isEmpty ? nil : found.consequences
        )
    }

    /// Evaluates some stacks alone. The result says nothing about hosts or fault tolerance.
    static func judge(services: [ServiceStatus], routes: [RouteStatus], removedStacks: [String]) -> Verdict {
        var found = ProblemList()
        let removals: [String] = removedStacks.map { "the stack \($0) was removed or replaced" }
        found.add(removals, as: .outage)
        addProblems(ofServices: services, routes: servedRoutes(among: routes, of: services), to: &found)
        let problems = found.sorted
        return Verdict(well: problems.isEmpty, mayLoseAHost: false, problems: problems, line: health(found))
    }

    private static func servedRoutes(among routes: [RouteStatus], of services: [ServiceStatus]) -> [RouteStatus] {
        let idle = Set(services.filter { $0.desired == 0 }.map(\.name))
        return routes.filter { !idle.contains($0.service) }
    }

    private static func addProblems(
        ofServices services: [ServiceStatus],
        routes: [RouteStatus],
        to found: inout ProblemList
    ) {
        for service in services { found.add(problem(of: service), as: service.running == 0 ? .outage : .degraded) }
        for route in routes { found.add(problem(of: route), as: .outage) }
    }

    private static func addProblems(
        of storage: StorageStatus?,
        _ database: DatabaseStatus?,
        _ postgres: PostgresStatus?,
        to found: inout ProblemList
    ) {
        if let storage { found.add(storage.problems, as: storage.severity == 2 ? .outage : .degraded) }
        if let database {
            let isWritable = database.members.contains { $0.state?.isPrimary == true }
            found.add(database.problems, as: isWritable && database.memberWithoutMajority == nil ? .degraded : .outage)
        }
        if let postgres {
            found.add(postgres.problems, as: postgres.isWritable || postgres.isUnknown ? .degraded : .outage)
        }
    }

    private static func health(_ found: ProblemList) -> String {
        let causes: Int = found.sorted.count - found.consequences.count
        guard causes > 0 else { return "all is well" }
        let effects: Int = found.consequences.count
        let more: String = effects == 0 ? "" : ", with \(effects) consequence\(effects == 1 ? "" : "s")"
        return "not healthy (\(causes) problem\(causes == 1 ? "" : "s")\(more))"
    }

    /// Returns nil if there are no routes, or if nobody has asked for their pages.
    private static func sites(of routes: [RouteStatus]) -> String? {
        let pages: [RouteStatus] = routes.filter { $0.relayedPort == nil }
        guard pages.contains(where: { $0.works != nil || $0.isLate == true }) else { return nil }
        let (down, unknown) = (pages.count { $0.works == false }, pages.count { $0.works == nil })
        guard pages.count > 1 else { return lateness(of: pages) ?? (down == 0 ? "the site works" : "the site is down") }
        guard down + unknown > 0 else { return "all \(pages.count) sites work" }
        let slow: String = unknown == 0 ? "" : ", and \(unknown) did not respond in time"
        guard down > 0 else { return "\(pages.count - unknown) of \(pages.count) sites work\(slow)" }
        return "\(down) of \(pages.count) sites \(down == 1 ? "is" : "are") down\(slow)"
    }

    private static func lateness(of routes: [RouteStatus]) -> String? {
        let late: [String] = routes.filter { $0.isLate == true }.map(\.host)
        guard let first = late.first else { return nil }
        return "\(late.count == 1 ? first : "\(late.count) sites") did not respond in time"
    }

    private static func booting(_ hosts: [HostStatus]) -> String? {
        let names: [String] = hosts.filter { $0.hasJustBooted == true }.map(\.name)
        guard !names.isEmpty else { return nil }
        let verb: String = names.count == 1 ? "has just booted, and its" : "have just booted, and their"
        return "\(names.joined(separator: ", ")) \(verb) services may take a few minutes to start"
    }

    private static func listedGaps(of hosts: [HostStatus]) -> [String]? {
        let all: [String] = hosts.flatMap(\.healthReports).flatMap { $0.gaps ?? [] }
        return all.isEmpty ? nil : all
    }

    private static func severity(of quorum: Quorum) -> ProblemList.Severity {
        guard quorum.isLost else { return quorum.down.isEmpty ? .degraded : .outage }
        // Use a lower severity during a leader election or with a single host, so that the host failure that caused the
        // problem is listed first.
        return quorum.isElecting || quorum.isUnknown || quorum.hosts == 1 ? .outage : .quorumLost
    }

    private static func addProblems(of host: HostStatus, to found: inout ProblemList) {
        guard host.answered else { return found.add("\(host.name) does not respond", as: .hostDown) }
        if host.docker == nil {
            found.add("Docker on \(host.name) does not respond", as: .hostFailure)
        } else if host.swarm?.role == .outside {
            found.add("\(host.name) is not part of the Swarm", as: .hostFailure)
        }
        if let problem = host.problem, problem != HostStatus.dockerIsSilent {
            found.add("\(host.name): \(problem)", as: .hostFailure)
        }
        found.add(host.files?.problem(of: host.name, now: host.clock), as: .hostFailure)
        for health in host.healthReports {
            found.add(health.problems, as: health.refusal == nil ? .degraded : .hostFailure)
        }
        if let now = host.clock { found.add(host.updates?.problem(of: host.name, now: now), as: .overdue) }
    }

    /// Returns the problems of some services and their routes.
    static func findProblems(of services: [ServiceStatus], _ routes: [RouteStatus]) -> [String] {
        let idle = Set(services.filter { $0.desired == 0 }.map(\.name))
        let served: [RouteStatus] = routes.filter { !idle.contains($0.service) }
        return services.compactMap { problem(of: $0) } + served.compactMap { problem(of: $0) }
    }

    private static func problem(of route: RouteStatus) -> String? {
        if route.upstreams == 0 { return "\(route.host) has no healthy task behind it" }
        return route.problem.map { "\(route.host): \($0)" } ?? route.failure
    }

    private static func problem(of service: ServiceStatus) -> String? {
        if let hold = service.hold { return "\(service.name) is stopped until \(hold.reason) has finished" }
        if service.running < service.desired, !service.isUpdating {
            return "\(service.name) runs \(service.running) of \(service.desired) replicas"
        }
        switch service.update {
        case .paused: return "the update of \(service.name) is stuck"
        // Report only unfinished rollbacks. After a completed one the previous version runs again, and the service
        // table mentions the rollback.
        case .rollbackStarted: return "the last update of \(service.name) is being rolled back"
        case .rollbackPaused: return "the rollback of \(service.name) is stuck"
        default: return nil
        }
    }
}

extension HostStatus {
    /// The health reports of the host's systems, sorted by system name.
    var healthReports: [SystemHealth] { health.sorted { $0.key.rawValue < $1.key.rawValue }.map(\.value) }

    /// Whether a service that moves to this host could access its volumes.
    var hasFiles: Bool { files.map { $0.state == .working } ?? true }
}
