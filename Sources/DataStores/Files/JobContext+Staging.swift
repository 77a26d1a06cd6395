import Engines
import Escaping
import Hosts
import Planning
import Systems

extension JobContext {
    /// Restores a backup's files into a staging directory, and passes their path to `place` once they are complete.
    /// The directory is deleted afterwards.
    ///
    /// - Parameter path: limits the restore to one path, which needs twice its size because it is copied into place.
    func stage(
        _ restore: BackupRestore,
        only path: String? = nil,
        in staging: String,
        place: (String) async throws -> Void
    ) async throws {
        let id: String = restore.snapshot.id
        let saved: String = "/\(restore.snapshot.folder)" + (path.map { "/\($0)" } ?? "")
        try await withDirectory(staging) {
            var size = 0
            try await JobFailure.reporting(BackupCommands.Status.away) { () -> Void in
                guard path != nil else { return size = try await repository.size(of: .id(id)) }
                try await repository.list(.id(id), below: saved) { size += $0.bytes }
            }
            let needed: Int = path == nil ? size : size * 2
            try requireRoom(needed + needed / 10, in: staging)
            let selection: [String] = path == nil ? [] : ["--include", Escape.glob(saved)]
            try await repository.restore(id, into: "\(staging)/files", size: size, selection: selection)
            guard Inode("\(staging)/files\(saved)") != nil else { throw JobFailure(BackupCommands.Status.missing) }
            try await place("\(staging)/files\(saved)")
        }
    }
}
