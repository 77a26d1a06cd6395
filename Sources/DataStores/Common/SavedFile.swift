import Systems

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
    func read(into sink: ([UInt8]) async throws -> Void) async throws {
        var progress = ByteProgress(repository.log, verb: "loaded", total: size)
        try await repository.read(name, of: backup) { bytes in
            try await sink(bytes)
            progress.add(bytes.count)
        }
    }
}
