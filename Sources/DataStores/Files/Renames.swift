import Escaping
import Hosts
import Planning
import Systems

/// Puts complete files and directories in place.
enum Renames {
    private static func move(_ origin: String, to target: String) async throws {
        try await Shell.check(Command("mv", ["-T", "--", origin, target]).whileProgressing)
    }

    /// Writes a directory's file system to the disk, so that a crash leaves no incomplete files under their final name.
    static func flush(_ directory: String) async throws {
        try await Shell.check(Command("sync", ["-f", "--", directory], timeout: 3600))
    }

    /// Renames new files once they are on the disk. Throws if the name is taken, although some versions of `mv` then do
    /// nothing and succeed.
    static func move(_ origin: String, toFreeName target: String) async throws {
        try await flush(Paths.directory(of: origin))
        let moving = try await Shell.run(Command("mv", ["-nT", "--", origin, target]).whileProgressing)
        guard Inode(origin) != nil else { return }
        throw Inode(target) == nil ? JobFailure(moving.errors) : JobFailure(BackupCommands.Status.present)
    }

    /// Renames `place` to the free name `aside` if it exists, and `other` to `place`. A failure undoes the first step.
    static func exchange(_ place: String, for other: String, keeping aside: String) async throws {
        try await withCleanup {
            if Inode(place) != nil { try await move(place, to: aside) }
            try await move(other, to: place)
        } cleanup: {
            if Inode(place) == nil, Inode(aside) != nil { try? await move(aside, to: place) }
        }
    }
}
