import Engines
import Hosts
import Systems

/// The dump of one database in the repository.
struct DatabaseBackup {
    /// The name that the database had.
    let origin: String
    let backup: ResticRepository.Backup
    let file: String
    let repository: ResticRepository

    func size() async throws -> Int {
        try await JobFailure.reporting(BackupCommands.Status.away) { try await repository.size(of: backup) }
    }

    /// Loads the dump, and returns the names of the broken views that it has left out.
    @discardableResult
    func load(into database: String, on server: MariaDBServer, settingPosition: Bool = false, log: JobLog? = nil)
        async throws -> [String]
    {
        var filter = DatabaseBackupFilter(database: origin, setsPosition: settingPosition)
        var progress = ByteProgress(repository.log, verb: "loaded", total: try await size())
        try await server.restore(into: database, log: log ?? repository.log) { input in
            try await repository.read(file, of: backup) { bytes in
                try await input.write(filter.read(bytes))
                progress.add(bytes.count)
            }
            try await input.write(filter.ending)
        }
        return filter.skippedViews
    }
}
