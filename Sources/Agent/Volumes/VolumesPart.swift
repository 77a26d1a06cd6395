internal import Engines
internal import Hummingbird
internal import Logging
internal import Planning
internal import ServiceLifecycle
internal import Systems

/// The volumes on this host: Docker's driver, their sizes, snapshots and trash.
struct VolumesPart: AgentPart {
    let system = VolumesSystem.name
    let services: [any Service]
    let keeper: VolumeKeeper
    let files: VolumeFiles
    private let api: VolumeHandlers
    private let meter: VolumeMeter
    private let full = NewsBoard<[FullVolume]>([])

    init(_ context: AgentContext, gate: any VolumeGate) {
        let (settings, paths, docker, peers) = (context.settings, context.paths, context.docker, context.peers)
        let (table, journal, logger) = (context.table, context.journal, context.logger)
        let runner = VolumeRunner()
        let files = VolumeFiles(runner: runner, configPath: paths.volumeConfig)
        let keeper = VolumeKeeper(
            files: files,
            gate: gate,
            store: HeldFile(path: paths.volumesHeld),
            journal: journal,
            logger: logger,
            end: { volume in await VolumeUsers(docker: docker).end { $0 == volume } }
        )
        let meter = VolumeMeter(files: files, path: paths.volumeSizes)
        let reader = VolumeReader(
            host: settings.host,
            files: files,
            keeper: keeper,
            meter: meter,
            docker: docker,
            peers: peers
        )
        let trash = VolumeTrash(keeper: keeper, reader: reader, peers: peers, journal: journal)

        self.keeper = keeper
        self.files = files
        self.meter = meter
        api = VolumeHandlers(reader: reader, trash: trash, journal: journal)
        services = [
            runner,
            meter,
            PluginListener(
                path: paths.plugin,
                plugin: VolumePlugin(driver: VolumeDriverAnswers(keeper: keeper, trash: trash), logger: logger),
                logger: logger
            ),
            VolumeReconciler(
                docker: docker,
                keeper: keeper,
                logger: logger,
                pause: { try await table.doze(.seconds(10)) }
            ),
            VolumeChores(
                files: files,
                trash: trash,
                journal: journal,
                logger: logger,
                full: full,
                leader: context.leader
            ),
        ]
    }

    func addRoutes(to router: Router<BasicRequestContext>) { api.add(to: router) }

    func metrics(_ page: inout MetricsPage) async {
        let volumes = await meter.known().sorted { $0.key < $1.key }
        page.family("trivet_volume_used_bytes", "gauge", "Bytes in a volume, measured each hour.")
        for (name, measure) in volumes { if let size = measure.size { page.sample([("volume", name)], size) } }
        page.family("trivet_volume_quota_bytes", "gauge", "How large it may grow.")
        for (name, measure) in volumes { if let quota = measure.quota { page.sample([("volume", name)], quota) } }
    }

    /// Only of the host whose agent measures them.
    func health() async -> SystemHealth? {
        full.value.isEmpty ? nil : SystemHealth(problems: full.value.map(\.problem))
    }
}
