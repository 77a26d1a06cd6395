import AgentAPI
import EngineTypes
import Engines
import Estate
import Hummingbird
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems

/// Moves the node labels that keep the services of a shared volume together, as ``GroupPlacement`` decides.
struct VolumeGroupsPart: AgentPart, CancellableService {
    let system = SystemName("volume-groups")
    private let context: AgentContext
    private let fence: Fence
    private let volumes: VolumesPart
    private let databaseFiles: DatabaseFileWatch
    private let obstacles = ObservableValue<[String]>([])

    init(_ context: AgentContext, fence: Fence, volumes: VolumesPart) {
        self.context = context
        self.fence = fence
        self.volumes = volumes
        databaseFiles = DatabaseFileWatch(context: context, files: volumes.files)
    }

    var services: [any Service] { [self, databaseFiles] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(VolumeGroupsAPI.isSupported) { _ in true }
    }

    func health() async -> SystemHealth? {
        let pinned: [String] = await context.table.lastReading()?.snapshot.pinnedServiceNotes ?? []
        let notes = pinned + obstacles.value + (await databaseFiles.warnings())
        return notes.isEmpty ? nil : SystemHealth(notes: notes)
    }

    func work() async {
        while (try? await SharedTimer.wait(for: context.table.snapshotTaken, .seconds(60))) != nil {
            await context.logger.attempt("placing the services that share a volume") { try await pass() }
        }
    }

    /// Whether this agent should move the node labels that keep a shared volume's services on one host. Normally the
    /// Swarm leader's agent does. If it is unresponsive or too old, the next manager by name takes over, because Swarm
    /// cannot move those services by itself.
    private func isResponsible(among nodes: [HostStatus.Node]) async -> Bool {
        let managers = nodes.filter(\.leader) + nodes.filter { $0.manager && $0.reachable }
        let earlier = managers.map(\.address).prefix { $0 != context.settings.address }
        let excluded = Set(context.peers.all.map(\.address)).subtracting(earlier).union(context.suspects.current)
        return await context.peers.without(excluded).first(VolumeGroupsAPI.isSupported) != true
    }

    private func pass() async throws {
        guard await context.table.problem == nil, let reading = await context.table.lastReading() else {
            return obstacles.put([])
        }
        var plan = await plan(for: reading.snapshot, held: [:])
        let isSettled = plan.changes.isEmpty && plan.obstacles.isEmpty
        guard !isSettled, await isResponsible(among: reading.nodes) else { return obstacles.put([]) }
        if !plan.changes.isEmpty {
            // Read the Swarm afresh, because the cached state may predate this agent's changes and lacks ended tasks.
            let swarm = try await SwarmSnapshot(of: context.docker)
            plan = await self.plan(for: swarm, held: heldVolumes(on: swarm.nodes))
        }
        obstacles.put(plan.obstacles)
        for changes in plan.changes {
            await context.logger.attempt("moving the label of a shared volume") {
                for change in changes { try await perform(change) }
            }
        }
    }

    private func plan(for swarm: SwarmSnapshot, held: [String: Set<String>]) async -> GroupPlacement.Plan {
        let withoutFiles = fence.hostsWithoutMount.compactMap(context.settings.address(of:))
        let isCeph = (try? volumes.files.config())?.engine == .ceph
        var addresses = context.suspects.current.union(withoutFiles)
        if isCeph, await fence.watch.status.state != .working { addresses.insert(context.settings.address) }
        return GroupPlacement(
            swarm,
            hasSharedFiles: isCeph,
            impaired: Set(swarm.nodes.filter { addresses.contains($0.status(context.settings).address) }.map(\.id)),
            held: held
        ).plan()
    }

    private func heldVolumes(on nodes: [Docker.Node]) async -> [String: Set<String>] {
        var byAddress = [context.settings.address: await volumes.controller.holds().held]
        for reply in await context.peers.without(context.suspects.current).ask(VolumesAPI.holds) {
            byAddress[reply.peer.address] = reply.value?.held
        }
        return nodes.reduce(into: [:]) { held, node in
            held[node.id] = byAddress[node.status(context.settings).address].map(Set.init)
        }
    }

    private func perform(_ change: GroupPlacement.Change) async throws {
        let keys = change.volumes.map(VolumeLabel.key(of:))
        try await context.docker.setLabels(keys, to: change.label?.rawValue, node: change.node.id)
        guard change.label == .current else { return }
        for volume in change.volumes {
            let detail = "the services that share this volume run on \(change.node.name)"
            await context.journal.note(what: "volume placed", subject: volume, detail: detail)
        }
    }
}
