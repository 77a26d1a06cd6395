import Systems

/// Creates every ``AgentPart`` and passes it the parts that it depends on.
struct AgentParts {
    let fence: Fence
    let storage: StorageReader
    let space: SpacePart
    let database: DatabasePart
    let packageUpdates: PackageUpdatesPart
    let imageUpdates: ImageUpdatesPart
    /// All parts, in start order. A new system adds its part here.
    let all: [any AgentPart]

    init(_ context: AgentContext) {
        fence = Fence(context)
        storage = fence.reader
        let volumes = VolumesPart(context, gate: fence.gate)
        space = SpacePart(context, storage: storage)
        database = DatabasePart(context)
        let writer = database.writer
        packageUpdates = PackageUpdatesPart(context) {
            await context.logger.attempt("moving the database writer to another host") { try await writer.leave() }
        }
        let monitoring = MonitoringPart(context, storage: storage)
        imageUpdates = ImageUpdatesPart(context, volumes: volumes.files)
        all = [
            AgentStops(host: context.settings.host),
            EdgePart(context),
            volumes,
            FencePart(fence, volumes: volumes.keeper, routing: writer.news),
            FsyncGuardPart(host: context.settings.host, journal: context.journal),
            space,
            database,
            FailoverPart(context, fence: fence),
            VolumeGroupsPart(context, fence: fence, volumes: volumes),
            packageUpdates,
            ContainersPart(context),
            PagesPart(context),
            LogSearchPart(context),
            TunnelPart(context),
            RequestsPart(context),
            monitoring,
            JobsPart(context, heartbeats: monitoring.heartbeats),
            ConsolePart(context),
            imageUpdates,
            StandbyImagesPart(context: context, store: imageUpdates.store, space: space.keeper),
            RegistryPart(context, volumes: volumes.files),
            BalancePart(context: context, store: imageUpdates.store, volumes: volumes.files),
            BackupsPart(context, volumes: volumes.files, isWriter: { await writer.writer == context.settings.host }),
        ]
    }
}
