import AgentAPI
package import EngineTypes
package import Estate
package import FoundationEssentials
import Hosts
package import Planning
package import Systems

/// Backs up, restores and replaces volumes. Rolling back an update uses a snapshot on CephFS, and the last backup if
/// volumes are local directories.
package struct VolumeStore: ReplaceableStore {
    package let kind = BackupItem.Kind.volume
    package let command = "volume"
    package let replaysChanges = false
    package let exchangesAtomically = false

    package init() {}

    package func inventory(on host: StoreHost, settings: BackupSettings) async -> StoreInventory? {
        guard let names = try? await host.volumes.list(within: 5) else { return nil }
        // Append `@HOST` to the names of local volumes, because several hosts can each have a volume of the same name.
        let isOnOneHost: Bool = host.isAlone || (try? host.volumes.config())?.isOnOneHost == true
        let suffix = isOnOneHost || host.hasCeph ? "" : "@\(host.name)"
        return StoreInventory(
            items: names.filter { !settings.without.contains($0) }.map { BackupItem(kind, $0 + suffix) }
        )
    }

    package func isValid(_ item: BackupItem) -> Bool {
        [item.volume, item.host ?? item.volume].allSatisfy(VolumeName.isValid)
    }

    package func removalCommand(for name: String) -> String? { "trivet volume remove \(name)" }

    package func save(_ item: BackupItem, in context: JobContext) async throws {
        let settings = context.settings
        let paths = BackupSpec.paths(in: item.volume, among: settings.without)
        let config = try context.volumeConfig()
        let path = "\(config.root)/volumes/\(item.volume)"
        let tree = try await FileTree(path, skipping: paths, repository: settings.directory)
        if config.engine == .directory {
            try StorageRoot.enter(config)
            guard FileSystem.isDirectory(path) else { throw JobFailure(BackupCommands.Status.missing) }
            var backup = TreeBackup(item, tree: tree, volume: item.volume, context: context)
            return try await backup.run()
        }
        // The snapshot is always mounted at the same path, so that restic recognises unchanged files.
        let place = "/run/trivet/saved/\(item.volume)/backup"
        let options: [String] = ["--host", settings.estate, "--tag", "\(item)"]
        let restic = context.repository.backup(of: place, options + tree.resticExclusions(at: place))
        let words: [String] = [item.volume, place, restic.executable] + restic.arguments
        var command = VolumeScripts(config: config).keeping("save_snapshot", words, within: 0)
        // A failed attempt would use up the snapshot that shows the volume at the same moment as its stack's other data.
        if (try? FileSystem.names(in: "\(path)/.snap"))?.contains(where: { $0.hasPrefix("trivet-frozen-") }) == true {
            try await context.repository.awaitLocks(.exclusive)
            command.environment[ResticAccess.lockWait] = "10m"
        }
        try await SnapshotMaking(context: context).run(command)
    }

    package func test(_ item: BackupItem, rows: Int?, in context: JobContext) async throws {
        try StorageRoot.enter(context.volumeConfig())
        try await VolumeRestoreTest(item: item, current: "volumes/\(item.volume)", context: context).run()
    }

    package func canReachLaterMoments(from backup: Date, on hosts: [HostBackups]) -> Bool { true }

    package func check(_ restore: BackupRestore) throws {
        if let path = restore.path, BackupRestore.components(of: path) == nil {
            throw Failure(
                .invalid,
                "`\(path)` is not a valid path in a volume",
                next: "use VOLUME/PATH, as in `trivet restore site_pages/wxsim/latest.csv`"
            )
        }
        guard restore.table == nil else {
            throw Failure(.invalid, "\(restore.item) has no tables", next: "leave --table out")
        }
    }

    package func isValidTarget(of restore: BackupRestore) -> Bool {
        restore.path == nil ? VolumeName.isValid(restore.into) : BackupRestore.components(of: restore.into)?.count == 1
    }

    /// Whether the host can restore the volume. A local volume must be restored on the host that it came from, or on
    /// any host if that one no longer exists.
    package func canRun(_ restore: BackupRestore, on host: HostBackups, among hosts: [HostBackups]) -> Bool {
        restore.item.host.map { $0 == host.host || !hosts.map(\.host).contains($0) } ?? true
    }

    package func restore(_ restore: BackupRestore, in context: JobContext) async throws {
        try await VolumeRestore(restore: restore, context: context).run()
    }

    package func existingItems(via access: StoreAccess) async throws -> [BackupItem] {
        let volumes = try await access.hosts.ask(VolumesAPI.estate).volumes
        return volumes.map { volume in BackupItem(kind, volume.name + (volume.host.map { "@\($0)" } ?? "")) }.sorted()
    }

    package func check(_ replacement: Replacement, in estate: Estate) throws {
        if replacement.name == replacement.other {
            throw Failure(.invalid, "the volume \(replacement.name) cannot replace itself")
        }
    }

    package func plan(of replacement: Replacement) -> String {
        "\(replacement.name): replace its files with those of \(replacement.other), and keep the old files in \(replacement.aside); "
            + "services that use it are stopped meanwhile"
    }

    /// Always false: Trivet does not list the files that replacing a volume would lose, because comparing two directory
    /// trees would take too long.
    package var reportsLosses: Bool { false }

    package func losses(of replacement: Replacement, via access: StoreAccess) -> String? { nil }

    package func obstacle(to replacement: Replacement, via access: StoreAccess) -> String? { nil }

    package func prepare(_ replacement: Replacement, via access: StoreAccess) async throws -> any DataExchange {
        try await VolumeExchange(replacement, via: access)
    }
}

/// Restore points, which let an update be rolled back together with its volumes.
extension VolumeStore {
    package func snapshotItems(on host: StoreHost) throws -> [BackupItem] {
        host.hasCeph ? try host.volumes.config().volumes.keys.map { BackupItem(kind, $0) } : []
    }

    package func capture(
        _ stack: StackUpdates,
        services: [Docker.Service],
        in point: inout RestorePoint,
        on host: StoreHost
    ) async throws {
        point.hasSnapshots = host.hasCeph
        let all =
            point.hasSnapshots ? try await host.volumes.list(within: 20) : Array(try host.volumes.config().volumes.keys)
        var volumes: [String] = RestorePoint.volumes(writtenBy: services, among: all)
        // A replica that has never started has no volume yet.
        if point.hasSnapshots { volumes.removeAll { !all.contains($0) } }
        point.items += volumes.map { BackupItem(kind, $0) }
        for volume in volumes where point.hasSnapshots {
            try await host.volumes.makeSnapshot(point.snapshot, of: volume)
        }
    }

    package func remainingRollback(_ replacement: Replacement, to point: RestorePoint, via access: StoreAccess)
        async throws -> ItemRollback?
    {
        let present = try await access.hosts.ask(VolumesAPI.estate).volumes.map(\.name)
        var rollback = ItemRollback(
            replacement: replacement,
            source: .backup,
            isInPlace: present.contains(replacement.name)
        )
        if present.contains(replacement.aside) {
            if rollback.isInPlace { return nil }
            // An interrupted rollback has already renamed the volume to `aside`. Pass an unused name instead, because
            // the agent refuses one that is taken.
            rollback.replacement.aside += "_2"
        }
        if point.hasSnapshots { rollback.source = rollback.isInPlace ? .snapshot : .copy }
        return rollback
    }

    package func writes(to name: String, since time: Date, in point: RestorePoint, via access: StoreAccess) async throws
        -> String
    {
        let volume = try await access.hosts.ask(VolumesAPI.estate).find(name, host: nil, report: access.say)
        if point.hasSnapshots {
            let reply = try await access.hosts.ask(VolumesAPI.snapshots.query("volume", name), within: 30)
            if let failure = reply.failure { throw failure }
            guard reply.snapshots?.contains(point.snapshot) == true else { throw SnapshotExpired() }
        }
        let host = volume.host ?? access.hosts.reachable.first ?? ""
        do {
            let files = try await access.lines(of: point.changedFiles(of: name, since: time), on: host)
            return files.isEmpty ? "no file was written since then" : "written since: \(files.abridged)"
        } catch let failure as Failure where failure.kind == .timeout {
            // Continue the rollback if listing the changed files times out, because the list is only informational.
            return "files may have been written since the restore point, but listing them took too long"
        }
    }
}

extension StoreHost {
    fileprivate var hasCeph: Bool { (try? volumes.config())?.engine == .ceph }
}

extension Docker.Service {
    func mounts(volume: String) -> Bool { mounts.contains { $0.source == volume } }
}
