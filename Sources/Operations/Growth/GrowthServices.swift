import EngineTypes
import Engines
import Estate
import Planning
import Platform
import Systems

/// Stops the services for the switch to Ceph, and starts them spread over all hosts.
struct GrowthServices: Sendable {
    /// Stops a global service, which cannot be paused. No node has this label.
    private static let nowhere = "node.labels.\(Labels.prefix)growing==yes"

    private let work: GrowthWork
    private let changer: ServiceChanger

    init(_ work: GrowthWork, hosts: any HostAccess) async throws {
        self.work = work
        changer = try await ServiceChanger.find(among: hosts, time: work.time) { work.say($0) }
    }

    func all() async throws -> [Docker.Service] { try await changer.services().sorted { $0.spec.name < $1.spec.name } }

    /// Holds every stack, because services that start anew are spread at no further cost.
    func hold(for volumes: [String]) async throws -> ServiceHold {
        let services = try await all()
        let swap = PendingSwap.growth(of: volumes, stacks: work.growth.goal.stacks.map(\.name))
        return try ServiceHold(for: swap, among: services, timeout: work.timeout) { services in
            services.filter { service in
                let hasEnded: Bool = service.mayEnd && service.tasks?.running == 0 && DataHold(service) == nil
                let isAffected: Bool = service.spec.labels?[Labels.estate] != nil || service.usesVolumes
                return isAffected && service.spec.mode?.replicated != nil && !service.isJob && !hasEnded
            }.map(\.spec.name)
        }
    }

    func stopGlobalServices() async throws {
        for service in try await all()
        where service.spec.mode?.replicated == nil && !service.isJob && service.usesVolumes {
            try await constrain(service, adding: [Self.nowhere])
        }
    }

    /// Ties to their hosts the services that would not work on another.
    ///
    /// - Parameter lacking: the images that a new host could not get.
    func pin(lacking: Set<String>) async throws {
        let swarm = try await changer.snapshot()
        for service in try await all() where service.spec.mode?.replicated != nil && !service.isJob && !service.isPinned
        {
            let name: String = service.spec.name
            let isLacking: Bool = lacking.contains(service.image)
            guard isLacking || wanted(service).map({ $0.pinnedHosts != nil }) ?? true else { continue }
            let used: [String?] = swarm.tasks.filter { $0.service == service.id && $0.status?.state == .running }.map(
                \.node
            )
            let homes = swarm.nodes.filter {
                used.isEmpty ? $0.host == work.record.formerHosts[0] : used.contains($0.id)
            }
            for home in homes { try await change(FileMove.labelling(home, adding: [name], removing: [])) }
            if isLacking { work.say("\(name) cannot fail over, because the new hosts cannot pull \(service.image)") }
            if !homes.isEmpty { try await constrain(service, adding: [FilesLabel.constraint(for: name)]) }
        }
    }

    /// The services that are stopped for the switch.
    func held() async throws -> [Docker.Service] {
        try await all().filter { DataHold($0)?.swaps.contains { $0.operation == .growth } == true }
    }

    /// Lets the new hosts take tasks. The stopped services get the settings for several hosts that their deployment
    /// will give them, so that those with a shared volume start together, and none has to restart again.
    func openNewHosts() async throws {
        for node in try await changer.snapshot().nodes where node.isDrained && work.growth.newHosts.contains(node.name)
        {
            try await change(Command("docker", ["node", "update", "--availability", "active", node.id]))
        }
        for service in try await all() where !service.isJob && DataHold(service) != nil {
            let shared: [String] = (wanted(service)?.groupVolumes ?? []).filter(service.trivetVolumes.contains)
            let hasUsualDelay: Bool = service.spec.taskTemplate?.restart?.delay == 500_000_000
            let delay: [String] =
                wanted(service)?.leavesLostHost == true && hasUsualDelay ? ["--restart-delay", "100ms"] : []
            try await constrain(service, adding: shared.map(VolumeLabel.constraint), with: delay)
        }
    }

    /// Starts the services without waiting for them. Swarm gives each task to the host with the fewest, so the sites are
    /// spread evenly if they start in a row.
    func start() async throws {
        let services = try await all()
        let sites: [Docker.Service] = services.filter { $0.spec.labels?[Labels.routes] != nil }
        for service in sites + services.filter({ $0.spec.labels?[Labels.routes] == nil }) {
            if let swap = DataHold(service)?.swaps.first(where: { $0.operation == .growth }) {
                try await changer.begin(.release(swap), on: ServiceChange.Service(service))
            }
            if constraints(of: service).contains(Self.nowhere) {
                try await update(service, ["--constraint-rm", Self.nowhere])
            }
        }
    }

    private func wanted(_ service: Docker.Service) -> Stack.Service? {
        let stack: Stack? = work.growth.goal.stacks.first { $0.name == service.spec.labels?[Labels.stack] }
        return stack?.services.first { "\(stack?.name ?? "")_\($0.name)" == service.spec.name }
    }

    private func constraints(of service: Docker.Service) -> [String] {
        service.spec.taskTemplate?.placement?.constraints ?? []
    }

    private func constrain(_ service: Docker.Service, adding wanted: [String], with others: [String] = []) async throws
    {
        let missing: [String] = wanted.filter { !constraints(of: service).contains($0) }
        let options: [String] = missing.flatMap { ["--constraint-add", $0] } + others
        if !options.isEmpty { try await update(service, options) }
    }

    private func update(_ service: Docker.Service, _ options: [String]) async throws {
        try await change(Command("docker", ["service", "update", "--quiet", "--detach"] + options + [service.id]))
    }

    private func change(_ command: Command) async throws {
        try await changer.move(by: command, next: GrowthWork.command)
    }
}
