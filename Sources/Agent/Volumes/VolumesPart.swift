import Engines
import Escaping
import Estate
import Hummingbird
import Logging
import Planning
import Platform
import ServiceLifecycle
import Systems

/// The part of the agent that runs the Docker volume driver and manages volume sizes, snapshots and the trash.
struct VolumesPart: AgentPart, StatusContributor {
    let system = VolumesSystem.name
    let services: [any Service]
    let controller: VolumeController
    let files: VolumeFiles
    let driver: AgentVolumeDriver
    private let api: VolumeHandlers
    private let meter: VolumeMeter
    private let full = ObservableValue<[FullVolume]>([])
    private let registryUsage = ObservableValue<VolumeFiles.Measure?>(nil)

    init(_ context: AgentContext, gate: any VolumeGate, host: any VolumeHostProbe) {
        let runner = VolumeRunner()
        files = VolumeFiles(runner: runner, configPath: context.paths.volumeConfig, mounts: { host.mountTable })
        let users = VolumeUsers(docker: context.docker, processes: host)
        controller = VolumeController(
            files: files,
            gate: gate,
            store: HeldFile(path: context.paths.volumesHeld),
            journal: context.journal,
            logger: context.logger,
            boot: host.bootID,
            end: { volume in await users.end { $0 == volume } }
        )
        meter = VolumeMeter(files: files, path: context.paths.volumeSizes)
        let reader = VolumeReader(
            host: context.settings.host,
            files: files,
            controller: controller,
            meter: meter,
            docker: context.docker,
            peers: context.peers
        )
        let trash = VolumeTrash(controller: controller, reader: reader, peers: context.peers, journal: context.journal)
        api = VolumeHandlers(reader: reader, trash: trash, journal: context.journal)
        let maintenance = VolumeMaintenance(
            files: files,
            trash: trash,
            journal: context.journal,
            logger: context.logger,
            full: full,
            leader: context.leader,
            registryUsage: registryUsage,
            usedSnapshots: {
                let gateways = try await context.docker.services(filters: ["label": [Labels.copySnapshots]])
                return Set(gateways.flatMap { $0.spec.labels?[Labels.copySnapshots]?.splitBytes(at: " ") ?? [] })
            }
        )
        let early = EarlyTakeover(controller: controller, docker: context.docker) { !context.suspects.silent.isEmpty }
        driver = AgentVolumeDriver(controller: controller, trash: trash, host: host, earlyTakeover: early)
        services = [runner, meter, early] + Self.services(of: driver, context) + [maintenance]
    }

    /// The services that answer Docker's requests for volumes and reconcile the held volumes with its containers.
    private static func services(of driver: AgentVolumeDriver, _ context: AgentContext) -> [any Service] {
        let plugin = VolumePlugin(driver: driver, logger: context.logger)
        let host = driver.host
        return [
            PluginListener(path: context.paths.plugin, plugin: plugin, logger: context.logger),
            VolumeReconciler(
                docker: context.docker,
                controller: driver.controller,
                logger: context.logger,
                mounted: { host.mountedVolumes },
                dockerStarted: { host.dockerStarted },
                isMaking: { host.isMakingContainer },
                pause: { [table = context.table] in try await table.waitForNextCheck(.seconds(10)) }
            ),
        ]
    }

    func addRoutes(to router: Router<BasicRequestContext>) { api.add(to: router) }

    func metrics(_ page: inout MetricsPage) async {
        let volumes = await meter.known().sorted { $0.key < $1.key }
        page.family("trivet_volume_used_bytes", "gauge", "Bytes in a volume, measured each hour.")
        for (name, measure) in volumes { if let size = measure.size { page.sample([("volume", name)], size) } }
        page.family("trivet_volume_quota_bytes", "gauge", "Quota of a volume in bytes.")
        for (name, measure) in volumes { if let quota = measure.quota { page.sample([("volume", name)], quota) } }
        guard let registry = registryUsage.value, let size = registry.size, let quota = registry.quota, quota > 0 else {
            return
        }
        page.family("trivet_registry_used_bytes", "gauge", "Bytes in the estate's registry.")
        page.sample([], size)
        page.family("trivet_registry_quota_bytes", "gauge", "Quota of the estate's registry in bytes.")
        page.sample([], quota)
    }

    /// Adds the full volumes to the status. Only the Swarm leader's agent measures and reports them.
    func contribute(to status: inout HostStatus) {
        // The entry without a name is the registry, which is not a volume.
        let volumes = full.value.filter { $0.name != nil }
        status.fullVolumes = volumes.isEmpty ? nil : volumes
    }

    func health() async -> SystemHealth? {
        full.value.isEmpty ? nil : SystemHealth(problems: full.value.map(\.problem))
    }
}
