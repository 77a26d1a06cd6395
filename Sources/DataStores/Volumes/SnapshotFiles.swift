import Hosts
import Planning
import Systems
import Timeouts

/// A volume's files in a CephFS snapshot. The job's working directory must be the storage root.
struct SnapshotFiles {
    private let volume: String
    private let snapshot: String
    private let context: JobContext
    private var path: String { VolumePast.path(of: volume, in: snapshot) }

    init(of volume: String, in snapshot: String, context: JobContext) {
        self.volume = volume
        self.snapshot = snapshot
        self.context = context
    }

    /// Copies the files into a staging directory, and passes their path to `place` once they are complete.
    func stage(in staging: String, place: (String) async throws -> Void) async throws {
        try claim()
        let files = "\(staging)/files"
        try await context.withDirectory(staging) {
            let size: Int = try requireRoom(for: path)
            let meter = Task { [log = context.log] in
                var progress = ByteProgress(log, verb: "copied", total: size)
                while (try? await TaskClock.sleep(for: .seconds(1))) != nil { progress.reach(Self.bytes(in: files)) }
            }
            defer { meter.cancel() }
            // Without --inplace, rsync renames each file, which is slow on CephFS and delays other hosts' reads.
            try await context.run(Command("rsync", ["-aHAXS", "--inplace", "--numeric-ids", "--", "\(path)/", files]))
            try checkPresence()
            try await place(files)
        }
    }

    /// Passes the path of one file or directory to `body`. No symbolic link of the volume is followed on the way.
    func with(_ inner: String, _ body: (String) async throws -> Void) async throws {
        try claim()
        try await LinklessMount.with(HostFile.followed(path)) { root in
            guard Inode("\(root)/\(inner)") != nil else { throw JobFailure(BackupCommands.Status.missing) }
            _ = try requireRoom(for: "\(root)/\(inner)")
            try await body("\(root)/\(inner)")
        }
    }

    private func claim() throws {
        try HostFile.makeDirectory(AutomaticSnapshots.claims, mode: 0o700)
        try HostFile.write(
            "\(AutomaticSnapshots.claims)/\(snapshot)",
            Array("\(TaskClock.unixTime)".utf8),
            mode: "0600"
        )
        try checkPresence()
    }

    /// Throws if the snapshot is gone. The open files of a removed snapshot read as zeros, without an error.
    func checkPresence() throws {
        guard try !FileSystem.names(in: VolumePast.directory(of: snapshot, volume: volume)).contains(snapshot) else {
            return
        }
        throw JobFailure(
            "the snapshot \(snapshot) has been removed; `trivet volume snapshots \(volume)` lists the others"
        )
    }

    /// Returns the size of the files. Their copy must not fill Ceph so far that the snapshot has to go.
    private func requireRoom(for files: String) throws -> Int {
        let size: Int = Self.bytes(in: files)
        let share: Double = VolumePast.isOfAllVolumes(snapshot) ? 1 - AutomaticSnapshots.highestUsage : 0
        try context.requireRoom(size + Int(Double(try FileSystem.facts(".").size) * share), in: ".")
        return size
    }

    private static func bytes(in files: String) -> Int {
        FileSystem.number("ceph.dir.rbytes", of: files) ?? Inode(files)?.size ?? 0
    }
}
