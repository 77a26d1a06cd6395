import Systems

/// Lists every ``AgentPart``, and creates those that do not belong to ``AgentCore``.
struct AgentParts {
    let storage: StorageReader
    let space: SpacePart
    let packageUpdates: PackageUpdatesPart
    let imageUpdates: ImageUpdatesPart
    let releases: ReleasesPart
    let console: ConsolePart
    /// All parts, in start order. A new system adds its part here, and to `SimulatedParts` in the tests.
    let all: [any AgentPart]

    init(_ core: AgentCore) {
        let context = core.context
        let volumes = core.volumes
        let (writer, postgres) = (core.database.writer, core.postgres.caretaker)
        let isWriter: @Sendable () async -> Bool = { await writer.writer == context.settings.host }
        let isPrimary: @Sendable () -> Bool = { postgres.report.value?.server?.isPrimary == true }
        storage = core.fence.reader
        space = SpacePart(context, storage: storage)
        packageUpdates = PackageUpdatesPart(context) { await Self.moveDatabaseRoles(of: core) }
        let monitoring = MonitoringPart(context, storage: storage)
        imageUpdates = ImageUpdatesPart(context, volumes: volumes.files)
        let copies = CopiesPart(context: context, volumes: volumes.files)
        releases = ReleasesPart(updates: imageUpdates.controller)
        console = ConsolePart(context)
        all = [
            AgentStops(host: context.settings.host),
            MeshPart(settings: context.settings, journal: context.journal),
            EdgePart(context),
            volumes,
            core.fencing,
            FsyncGuardPart(host: context.settings.host, journal: context.journal),
            space,
            core.database,
            core.postgres,
            core.failover,
            core.volumeGroups,
            packageUpdates,
            ContainersPart(context),
            HealthChecksPart(context: context),
            OldCopiesPart(directory: context.paths.oldServers, logger: context.logger),
            PagesPart(context),
            LogsPart(context),
            TunnelPart(context),
            DNSRecordsPart(context),
            RequestsPart(context),
            monitoring,
            JobsPart(context, heartbeats: monitoring.heartbeats),
            console,
            imageUpdates,
            releases,
            copies,
            UpdateTrialsPart(starter: imageUpdates.controller.starter, copies: copies),
            StandbyImagesPart(context: context, store: imageUpdates.store, space: space.spaceGuard),
            RegistryPart(context, volumes: volumes.files),
            BalancePart(context: context, store: imageUpdates.store, volumes: volumes.files),
            RemovalPart(context: context, isWriter: isWriter, isPrimary: isPrimary),
            BackupsPart(context, volumes: volumes.files, isWriter: isWriter),
        ]
    }

    private static func moveDatabaseRoles(of core: AgentCore) async {
        let logger = core.context.logger
        await logger.attempt("moving the database writer to another host") { try await core.database.writer.leave() }
        await logger.attempt("moving PostgreSQL's primary to another host") {
            try await core.postgres.caretaker.leave()
        }
    }
}
