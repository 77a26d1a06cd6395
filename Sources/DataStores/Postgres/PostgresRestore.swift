import EngineTypes
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// Creates a database from its dump, or as it was at any second. For the latter, a temporary server replays the log on
/// top of a base backup.
struct PostgresRestore {
    let restore: BackupRestore
    let member: PostgresMember
    let context: JobContext

    private var origin: String { restore.item.name }

    func run() async throws {
        let setup = member.cluster.databases[restore.into] ?? member.cluster.databases[origin]
        let loader = PostgresLoader(
            client: member.primary,
            setup: setup ?? PostgresCluster.Database(owner: PostgresNames.restoredOwner),
            host: member.host,
            log: context.log
        )
        let dump = try await SavedFile(restore.snapshot.folder, of: .id(restore.snapshot.id), in: context)
        // The rows, their indexes, and the log that the load writes.
        let room = dump.size * 3
        try context.requireRoom(room, in: member.installation.home)
        guard let moment = restore.until else { return try await loader.create(restore.into, from: dump.read) }
        try await loader.create(restore.into) { sink in try await self.dump(at: moment, leaving: room, into: sink) }
    }

    /// Tries the two newest base backups, because the newest may have ended after the moment.
    ///
    /// - Parameter room: the bytes that the new database needs beside the temporary server.
    private func dump(at moment: Date, leaving room: Int, into sink: PostgresLoader.Sink) async throws {
        try await commit(after: moment)
        let all = try await context.repository.snapshots(of: BackupItem(.postgresBase))
        var causes: [String] = []
        for base in all.filter({ $0.time < moment }).prefix(2) {
            do { return try await dump(from: base, at: moment, leaving: room, into: sink) } catch let error
                as TemporaryPostgres.DidNotStart
            {
                causes.append(error.log)
            }
        }
        throw JobFailure(
            BackupCommands.Status.noChanges,
            causes.first ?? "there is no base backup from before that time"
        )
    }

    /// The replay stops at the first commit after the moment, and fails if the log ends before one.
    private func commit(after moment: Date) async throws {
        try await TaskClock.sleep(for: .seconds(max(0, min(10, moment.timeIntervalSince(TaskClock.date)))))
        try await member.primary.commitNothing()
    }

    private func dump(
        from snapshot: Restic.Snapshot,
        at moment: Date,
        leaving room: Int,
        into sink: PostgresLoader.Sink
    ) async throws {
        let base = try await SavedFile(snapshot.folder, of: .id(snapshot.id), in: context)
        try await TemporaryPostgres.with(room: base.size * 2 + room, like: member, in: context) { temporary in
            try await temporary.unpack(base.read)
            context.log.progress("replaying the changes since the backup")
            try await temporary.serve(with: recovery(until: moment)) { server in
                for table in try await server.unloggedTables(of: origin) {
                    context.log.warn(
                        "the table \(table) is empty, because it is unlogged; only the dumps have its rows"
                    )
                }
                context.log.progress("copying the database")
                let command = PostgresStore.dump(of: origin, by: server.login)
                try JobFailure.check(await Shell.read(from: command, onError: context.log.say, onBytes: sink))
            }
        }
    }

    /// The newest part of the log is not in the archive yet, so it is read from the running server's directory.
    private func recovery(until moment: Date) -> [String: String] {
        let (archive, current) = (Quote.shell(member.archive), Quote.shell("\(member.data)/pg_wal"))
        let time = moment.ISO8601Format().replacingBytes("T", with: " ").replacingBytes("Z", with: "+00")
        return [
            "restore_command": "zstd -dqf \(archive)/%f.zst -o %p 2> /dev/null || cp \(current)/%f %p 2> /dev/null",
            "recovery_target_time": time, "recovery_target_inclusive": "off", "recovery_target_action": "promote",
        ]
    }
}

/// The one file of a backup.
struct SavedFile {
    let size: Int
    private let name: String
    private let backup: ResticRepository.Backup
    private let repository: ResticRepository

    init(_ name: String, of backup: ResticRepository.Backup, in context: JobContext) async throws {
        self.name = name
        self.backup = backup
        repository = context.repository
        size = try await JobFailure.reporting(BackupCommands.Status.away) {
            try await context.repository.size(of: backup)
        }
    }

    /// Streams the file, and reports the progress.
    func read(into sink: PostgresLoader.Sink) async throws {
        var progress = ByteProgress(repository.log, verb: "loaded", total: size)
        try await repository.read(name, of: backup) { bytes in
            try await sink(bytes)
            progress.add(bytes.count)
        }
    }
}
