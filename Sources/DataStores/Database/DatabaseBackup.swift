import Engines
import Hosts
import Systems

/// The dump of one database in the repository.
struct DatabaseBackup {
    /// The name that the database had.
    let origin: String
    let file: SavedFile

    /// Loads the dump, and returns the names of the broken views that it has left out.
    @discardableResult
    func load(into database: String, on server: MariaDBServer, settingPosition: Bool = false, log: JobLog)
        async throws -> [String]
    {
        var filter = DatabaseBackupFilter(database: origin, setsPosition: settingPosition)
        try await server.restore(into: database, log: log) { input in
            try await file.read { (bytes: [UInt8]) in try await input.write(filter.read(bytes)) }
            try await input.write(filter.ending)
        }
        return filter.skippedViews
    }
}
