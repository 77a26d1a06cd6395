import Estate
import Hosts
import Planning
import Systems

/// Backs up and restores the files of the estate's registry.
struct RegistryBackup {
    private let context: JobContext
    private let directory: String

    init(in context: JobContext) throws {
        let config = try context.volumeConfig()
        try StorageRoot.enter(config)
        self.context = context
        directory = config.engine == .ceph ? "\(config.root)/registry" : RegistryCleanup.directory(isShared: false)
    }

    /// Leaves out unfinished uploads.
    func save() async throws {
        guard FileSystem.isDirectory("\(directory)/docker") else { throw JobFailure(BackupCommands.Status.missing) }
        let tree = try await FileTree(directory, skipping: [], repository: context.settings.directory)
        let options = ["--host", context.settings.estate, "--tag", "\(BackupItem(.registry))", "--exclude", "_uploads"]
        let command = context.repository.backup(of: directory, options + tree.resticExclusions(at: directory))
        try await SnapshotMaking(context: context).run(command)
    }

    /// Restores the registry only if it is empty, so that an old tag never replaces a newer one.
    func restore(_ restore: BackupRestore) async throws {
        // The registry's user can change its directory at any time.
        try await LinklessMount.with(HostFile.followed(directory)) { top in
            guard Inode("\(top)/docker") == nil else { throw JobFailure(BackupCommands.Status.present) }
            try await context.stage(restore, in: "\(top)/.restoring") { restored in
                // That user has a different UID on each host.
                try await context.run(Command("chown", ["-R", "--reference=\(top)", "\(restored)/docker"]))
                try await Renames.move("\(restored)/docker", toFreeName: "\(top)/docker")
            }
        }
    }
}
