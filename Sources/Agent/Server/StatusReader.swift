import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Planning
import Platform
import Systems
import Timeouts

/// Collects the status of this host and of the whole estate.
struct StatusReader: Sendable {
    let settings: AgentSettings
    let docker: Docker.Client
    let swarm: SwarmReader
    let tableController: RoutingTableController
    let ports: PortCache
    let peers: Peers
    let storage: StorageReader
    let parts: [any AgentPart]
    let space: SpaceGuard
    let database: DatabaseController
    let writer: WriterController
    let updates: ObservableValue<PackageUpdates?>
    var images: UpdateStore?
    var frontPages: FrontPages?
    var boot: BootRecord?
    var units = UnitHealth()
    var endings: @Sendable () -> [String] = { AgentTLS.endings() }
    let version: String
    /// The timeout for each status check, in seconds. Peers wait two seconds for the whole response.
    static let checkTimeout = 1.4

    /// Returns this host's status. The checks run in parallel, so that a busy host does not appear to be down.
    func host() async -> HostStatus {
        let facts = HostFacts.read()
        async let stopped = answer(within: Self.checkTimeout) { [units] in await units.problems() }
        async let health = health()
        async let disks = answer(within: Self.checkTimeout) { [space] in await space.status() }
        var status = HostStatus(name: settings.host, address: settings.address, answered: true)
        status.release = facts.release
        status.kernel = facts.kernel
        status.uptime = facts.uptime
        status.hasJustBooted = boot?.isRecent == true ? true : nil
        status.load = facts.load
        status.memory = facts.memory
        status.disk = facts.disk
        status.cores = facts.cores
        status.files = await storage.files()
        status.database = await database.state()
        status.router = await writer.report
        status.updates = updates.value
        status.agent = version
        status.clock = TaskClock.date
        await DockerReader(docker: docker, settings: settings).write(to: &status, by: tableController)
        status.health = await health
        status.space = await disks
        for case let part as any StatusContributor in parts { part.contribute(to: &status) }
        status.images = await images?.images
        let problems = (status.problem.map { [$0] } ?? []) + (await stopped ?? []) + endings()
        status.problem = problems.isEmpty ? nil : problems.joined(separator: ", ")
        return status
    }

    private func health() async -> [SystemName: SystemHealth] {
        await withTaskGroup(of: (SystemName, SystemHealth?).self) { group in
            for part in parts {
                group.addTask { (part.system, await part.health(within: Self.checkTimeout, of: settings.host)) }
            }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }

    /// Lists the services from the local Swarm manager, or from the fastest peer if that fails.
    func services() async throws -> [ServiceStatus] {
        do {
            return try await localServices()
        } catch {
            if let services: [ServiceStatus] = await peers.first(SwarmAPI.services.query("local", true)) {
                return services
            }
            throw error
        }
    }

    /// Lists the services from the local Docker. The timeout keeps the estate's status under 4.5 s, including a
    /// fallback to the peers.
    func localServices() async throws -> [ServiceStatus] {
        try await withDeadline(seconds: 2.5) {
            try await swarm.read(full: true).services
        } onExpiry: {
            Planning.Failure(
                .timeout,
                "the Swarm managers did not list the services in time; they may be electing a leader"
            )
        }
    }

    func containers() async throws -> [ContainerStatus] {
        try await tableController.containers().map { container in
            var status = container.status(host: settings.host)
            let usage = status.state == .running ? ContainerUsage(of: status.id) : nil
            status.memory = usage?.memory
            status.processorTime = usage?.processorTime
            return status
        }.sorted { ($0.name, $0.id) < ($1.name, $1.id) }
    }

    /// Collects the status of all hosts and services in the estate.
    ///
    /// - Parameter isFollowed: whether the caller polls every second. It then gets a cached Ceph status, because that
    ///   query is the slowest.
    /// - Parameter withPages: whether to request the routes' front pages, as a person who reads the status expects.
    func estate(isFollowed: Bool, withPages: Bool = false) async -> EstateStatus {
        async let own = host()
        async let others: [HostStatus] = peerStatuses(StatusAPI.host)
        async let services = Result.of {
            if isFollowed, let services = await tableController.cachedServicesIfIdle() { return services }
            return try await self.services()
        }
        async let storage = storageStatus(upTo: isFollowed ? .seconds(60) : .zero)
        async let routes = routes(withPages: withPages, isFollowed: isFollowed)
        let hosts: [HostStatus] = await [own] + others
        let result = await services
        let table: RoutingTable? = await tableController.current()
        return EstateStatus(
            estate: settings.estate,
            at: TaskClock.date,
            hosts: hosts.sorted { $0.name < $1.name },
            services: (try? result.get()) ?? [],
            routes: await routes,
            edgeRoutes: table.map { EdgeRouteStatus.all(in: $0) } ?? [],
            storage: await storage,
            database: await databaseStatus(of: hosts),
            servicesProblem: result.problem
        )
    }

    func peerStatuses(_ route: AgentRoute<NoContent, HostStatus>) async -> [HostStatus] {
        await peers.ask(route).map { reply in
            switch reply.answer {
            case .success(let status): status
            case .failure(let failure):
                .silent(name: reply.peer.name, address: reply.peer.address, problem: failure.description)
            }
        }
    }

    func databaseStatus(of hosts: [HostStatus]) async -> DatabaseStatus? {
        let members = hosts.compactMap { host in host.database.map { (host.name, $0) } }
        let routers = hosts.compactMap { host in host.router.map { (host.name, $0) } }
        return await database.status(
            Dictionary(members) { first, _ in first },
            routers: Dictionary(routers) { first, _ in first }
        )
    }

    private func storageStatus(upTo age: Duration) async -> StorageStatus? {
        let seen = await storage.status(upTo: age)
        let day = await space.cephFullAt(seen)
        var status = seen
        status?.fullAt = day
        return status
    }

    func storageReport() async -> StorageReport? {
        let seen = await storage.report()
        let day = await space.cephFullAt(seen?.status)
        var report = seen
        report?.status.fullAt = day
        return report
    }

    private func routes(withPages: Bool, isFollowed: Bool) async -> [RouteStatus] {
        guard let table = await tableController.current() else { return [] }
        let routes: [RouteStatus] = await UpstreamCheck().statuses(of: table)
        guard withPages, let frontPages else { return routes }
        // The status waits longer for a lost host anyway.
        let isHostLost: Bool = tableController.isFailingOver
        let age: Duration = isFollowed ? .seconds(isHostLost ? 5 : 30) : .milliseconds(500)
        let patience = TimeoutFactor.stretch(Duration.milliseconds(isHostLost ? 1900 : isFollowed ? 200 : 1000))
        return await frontPages.adding(to: routes, upTo: age, patience: patience)
    }

    func estateContainers() async -> EstateContainers {
        async let own = Result.of { try await containers() }
        async let others = peers.ask(SwarmAPI.containers)
        var all = EstateContainers(containers: [])
        switch await own {
        case .success(let containers): all.containers += containers
        case .failure(let error): all.missing[settings.host] = "\(error)"
        }
        for reply in await others {
            all.containers += reply.value ?? []
            all.missing[reply.peer.name] = reply.problem
        }
        all.containers.sort { ($0.host, $0.name, $0.id) < ($1.host, $1.name, $1.id) }
        return all
    }
}

extension Result where Failure == any Error {
    var problem: String? {
        if case .failure(let error) = self { return "\(error)" }
        return nil
    }
}
