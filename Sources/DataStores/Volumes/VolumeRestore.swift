import EngineTypes
import Escaping
import Estate
import Hosts
import Planning
import Systems

/// Restores a volume, or a path in it, from a backup or a snapshot.
struct VolumeRestore {
    let restore: BackupRestore
    let context: JobContext

    func run() async throws {
        try StorageRoot.enter(context.volumeConfig())
        try HostFile.makeDirectory(".making", mode: 0o700)
        let source = restore.snapshot.cephSnapshot.map {
            SnapshotFiles(of: restore.item.volume, in: $0, context: context)
        }
        let staging = ".making/restore-\(restore.item.volume)"
        // The job of an interrupted command, or one on another host, may still use the staging directory.
        let lock = try await FileLock.awaiting(".locks/restore-\(restore.item.volume)")
        defer { lock.release() }
        guard let path = restore.path else {
            let target = "volumes/\(restore.into)"
            guard Inode(target) == nil else { throw JobFailure(BackupCommands.Status.present) }
            let publish = { (files: String) in try await Renames.move(files, toFreeName: target) }
            guard let source else { return try await context.stage(restore, in: staging, place: publish) }
            return try await source.stage(in: staging, place: publish)
        }
        let volume = "volumes/\(restore.item.volume)"
        guard FileSystem.isDirectory(volume) else { throw JobFailure(BackupCommands.Status.missing) }
        let put = { (restored: String) in
            try await LinklessMount.with(HostFile.followed(volume)) {
                try await place(restored, at: path, in: $0) { try source?.checkPresence() }
            }
        }
        guard let source else { return try await context.stage(restore, only: path, in: staging, place: put) }
        try await source.with(path, put)
    }

    /// Gives the restored files the requested name at the top of the volume. For a restore in place, the existing files
    /// get that name in their directory instead.
    ///
    /// - Parameter verify: throws if the copy may be incomplete.
    private func place(_ restored: String, at path: String, in volume: String, verify: () throws -> Void) async throws {
        let isInPlace: Bool = restore.isInPlace == true
        let directory: String = isInPlace ? Paths.directory(of: "\(volume)/\(path)") : volume
        let (named, draft) = ("\(directory)/\(restore.into)", "\(directory)/.\(restore.into)")
        guard FileSystem.isDirectory(directory) else { throw JobFailure(BackupCommands.Status.missing) }
        guard Inode(named) == nil else { throw JobFailure(BackupCommands.Status.present) }
        try await withCleanup {
            // A file cannot be renamed into a volume with a quota.
            try await context.run(Command("cp", ["-aT", "--", restored, draft]))
            try verify()
            guard isInPlace else { return try await Renames.move(draft, toFreeName: named) }
            try await Renames.flush(directory)
            try await Renames.exchange("\(volume)/\(path)", for: draft, keeping: named)
        } cleanup: { [context] in
            try? await context.removeTree(draft)
        }
    }
}
