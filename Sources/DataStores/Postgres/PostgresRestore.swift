import EngineTypes
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Creates a database from its dump, or as it was at any second. For the latter, a temporary server replays the log on
/// top of a base backup.
struct PostgresRestore {
    let restore: BackupRestore
    let member: PostgresMember
    let context: JobContext
    /// The server that gets the database, if it is not the estate's.
    var otherServer: PostgresClient?

    private var origin: String { restore.item.name }

    func run() async throws {
        let setup = member.cluster.databases[restore.into] ?? member.cluster.databases[origin]
        let loader = PostgresLoader(
            client: otherServer ?? member.primary,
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

    /// - Parameter room: the bytes that the new database needs beside the temporary server.
    private func dump(at moment: Date, leaving room: Int, into sink: PostgresLoader.Sink) async throws {
        try await PostgresBase(in: context).serve(at: moment, leaving: room) { server in
            for table in try await server.unloggedTables(of: origin) {
                context.log.warn("the table \(table) is empty, because it is unlogged; only the dumps have its rows")
            }
            context.log.progress("copying the database")
            let command = PostgresStore.dump(of: origin, by: server.login)
            try JobFailure.check(await Shell.read(from: command, onError: context.log.say, onBytes: sink))
        }
    }
}
