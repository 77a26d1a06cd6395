import AgentAPI
import Engines
import FoundationEssentials
import Hosts
import Hummingbird
import Planning
import Platform
import ServiceLifecycle
import Systems

/// The part of the agent that keeps this host's disks from filling up and reports their usage.
struct SpacePart: AgentPart {
    let system = SystemName("space")
    let spaceGuard: SpaceGuard
    private let host: String

    init(_ context: AgentContext, storage: StorageReader) {
        // Removing an image takes longer than an ordinary Docker request.
        let slow = Docker.Client(http: context.http, socket: context.paths.docker, deadline: .seconds(120))
        let place = DockerRootCache(docker: context.docker)
        host = context.settings.host
        spaceGuard = SpaceGuard(
            pruner: ImagePruner(docker: slow, peers: context.peers, journal: context.journal),
            rules: context.settings.space ?? .standard,
            probe: HostDiskProbe(images: { await place.path() }),
            dependencies: SpaceGuard.Dependencies(
                pruneLogs: { try await LogPruning.run() },
                pruneBuilds: {
                    let own = try await Shell.check(ImageScript.clearCache).lines.first.flatMap { Int($0) }
                    return try await slow.pruneBuildCache(unusedFor: "1h") + (own ?? 0)
                },
                files: { await storage.status()?.space }
            ),
            journal: context.journal,
            logger: context.logger
        )
    }

    var services: [any Service] { [spaceGuard] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        router.serve(StatusAPI.space) { _ in await spaceGuard.status() }
        // Report the images to keep from the local Docker only. Workers send this request to the Swarm managers.
        router.serve(ImageUpdatesAPI.wantedImages) { _ in
            try await spaceGuard.pruner.localWanted()
        }
    }

    func health() async -> SystemHealth? { await spaceGuard.status().health(of: host) }

    func metrics(_ page: inout MetricsPage) async {
        let disks = await spaceGuard.status().disks
        page.family("trivet_disk_used_bytes", "gauge", "Used bytes of a monitored disk.")
        for disk in disks { page.sample([("path", disk.path)], disk.space.used) }
        page.family("trivet_disk_size_bytes", "gauge", "Size of a monitored disk.")
        for disk in disks { page.sample([("path", disk.path)], disk.space.total) }
        page.family("trivet_disk_used_inodes", "gauge", "Used inodes of a monitored disk.")
        for disk in disks { if let inodes = disk.inodes { page.sample([("path", disk.path)], inodes.used) } }
        page.family("trivet_disk_size_inodes", "gauge", "Total inodes of a monitored disk.")
        for disk in disks { if let inodes = disk.inodes { page.sample([("path", disk.path)], inodes.total) } }
        page.family("trivet_disk_full_timestamp_seconds", "gauge", "When a disk will be full at the current rate.")
        for disk in disks {
            if let day = disk.fullAt { page.sample([("path", disk.path)], Int(day.timeIntervalSince1970)) }
        }
        let totals = await spaceGuard.totals
        page.family("trivet_images_removed_total", "counter", "Unused images removed to free disk space.")
        page.sample([], totals.images)
        page.family("trivet_space_freed_bytes_total", "counter", "Bytes freed by automatic disk cleanup.")
        page.sample([], totals.bytes)
    }
}

/// Caches the path of Docker's data directory.
private actor DockerRootCache {
    private let docker: Docker.Client
    private var known: String?

    init(docker: Docker.Client) { self.docker = docker }

    func path() async -> String? {
        if known == nil { known = try? await docker.info().root }
        return known
    }
}
