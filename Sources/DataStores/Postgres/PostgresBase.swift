import EngineTypes
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// The copy of a member's files. A temporary server replays the log on top of it, up to any later second.
struct PostgresBase {
    private static let item = BackupItem(.postgresBase)

    private let member: PostgresMember
    private let context: JobContext

    init(in context: JobContext) throws {
        member = try PostgresMember(of: context)
        self.context = context
    }

    /// Saves the files of this host's member, with the part of the log that makes them consistent.
    ///
    /// That part is fetched at the end, so a slot keeps the server from deleting it. The slot ends with its session.
    func save() async throws {
        let options = [
            "--no-password", "--pgdata=-", "--format=tar", "--wal-method=fetch", "--checkpoint=fast", "--no-manifest",
        ]
        let copy = member.local.login.command("pg_basebackup", options)
        let name = "\(Self.item).tar"
        let command = BackupCommands.saveOutput(of: copy, as: name, of: Self.item, estate: context.settings.estate)
        let slot = "SELECT pg_create_physical_replication_slot('trivet_base_' || pg_backend_pid(), true, true);\n"
        let session = member.local.login.script()
        let status = try await Shell.write(to: session, onOutput: { _ in }, onError: context.log.say) {
            try await $0.write(slot)
            try await SnapshotMaking(context: context).run(command)
        }
        try JobFailure.check(status)
    }

    /// Replays the log up to now, if this member's reaches back far enough, and counts the rows of all databases.
    func test() async throws {
        guard let latest = try await context.repository.snapshots(of: Self.item).first else {
            throw JobFailure("PostgreSQL's files have not been backed up yet; run `trivet backup run pg-base`")
        }
        let hasLog = member.logStart.map { $0 <= latest.time } ?? false
        let moment = hasLog ? Date(timeIntervalSince1970: TaskClock.date.timeIntervalSince1970.rounded(.up)) : nil
        if let moment { try await commit(after: moment) }
        if !hasLog {
            context.log.warn("the log on \(member.host) begins after the base backup, so it was not replayed")
        }
        do {
            try await serve(latest, until: moment, leaving: 0) { server in
                let filled = try await server.filledDatabases()
                var rows = 0
                for database in try await server.contents().databases where filled.contains(database.name) {
                    rows += try await server.rowCount(of: database.name, as: database.owner)
                }
                // The number falls whenever the operator drops a restored copy, so it is not compared.
                try context.log.confirm(
                    rows: rows,
                    details: hasLog ? ", with all changes since the backup" : "",
                    previous: nil
                )
            }
        } catch let error as TemporaryPostgres.DidNotStart {
            throw JobFailure("the base backup and the log do not lead to a running server: \(error.log)")
        }
    }

    /// Runs a server with the data of a moment. It tries the two newest backups, because the newest may have ended later.
    ///
    /// - Parameter room: the bytes that must stay free beside the server.
    func serve(at moment: Date, leaving room: Int, _ body: (PostgresClient) async throws -> Void) async throws {
        try await commit(after: moment)
        var causes: [String] = []
        for base in try await context.repository.snapshots(of: Self.item).filter({ $0.time < moment }).prefix(2) {
            do {
                return try await serve(base, until: moment, leaving: room, body)
            } catch let error as TemporaryPostgres.DidNotStart {
                causes.append(error.log)
            }
        }
        let cause = causes.first ?? "the oldest backup of PostgreSQL's files is newer than that time"
        throw JobFailure(BackupCommands.Status.noChanges, cause)
    }

    /// The replay stops at the first commit after the moment, and fails if the log ends before one.
    private func commit(after moment: Date) async throws {
        try await TaskClock.sleep(for: .seconds(max(0, min(10, moment.timeIntervalSince(TaskClock.date)))))
        try await member.primary.commitNothing()
    }

    private func serve(
        _ snapshot: Restic.Snapshot,
        until moment: Date?,
        leaving room: Int,
        _ body: (PostgresClient) async throws -> Void
    ) async throws {
        let base = try await SavedFile(snapshot.folder, of: .id(snapshot.id), in: context)
        try await TemporaryPostgres.with(room: base.size * 2 + room, like: member, in: context) { temporary in
            try await temporary.unpack(base.read)
            context.log.progress("replaying the changes since the backup")
            let settings = moment.map(recovery) ?? ["restore_command": "false", "recovery_target": "immediate"]
            try await temporary.serve(with: settings.merging(["recovery_target_action": "promote"]) { $1 }, body)
        }
    }

    /// The newest part of the log is not in the archive yet, so it is read from the running server's directory.
    private func recovery(until moment: Date) -> [String: String] {
        let (archive, current) = (Quote.shell(member.archive), Quote.shell("\(member.data)/pg_wal"))
        let time = moment.ISO8601Format().replacingBytes("T", with: " ").replacingBytes("Z", with: "+00")
        return [
            "restore_command": "zstd -dqf \(archive)/%f.zst -o %p 2> /dev/null || cp \(current)/%f %p 2> /dev/null",
            "recovery_target_time": time, "recovery_target_inclusive": "off",
        ]
    }
}
