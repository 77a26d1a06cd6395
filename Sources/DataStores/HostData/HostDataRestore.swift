import Escaping
import Hosts
import Planning
import Systems

/// Restores a host path or a local volume.
struct HostDataRestore {
    let restore: BackupRestore
    let source: String
    let context: JobContext

    /// - Parameter label: the label of the new copy, or an empty text to restore the place itself, which must be empty.
    func run(as label: String) async throws {
        let places = HostPlaces(context.settings, places: context.places)
        if !Paths.isAbsolute(source), try await !Shell.run(volume("inspect")).succeeded {
            try await context.run(volume("create"))
        }
        let place = try await places.locate(source)
        let taken = JobFailure(BackupCommands.Status.present)
        guard !place.hasUnfinishedSwap else { throw taken }
        guard label.isEmpty else {
            try await makeCopy(label, of: place, replacing: false)
            return context.log.say("the files are in \(place.copy(label))")
        }
        if try await place.hasFiles() {
            let isUsed: Bool = try await places.used().contains(source)
            guard places.awaited.contains(source), !isUsed, !place.wasRestored else { throw taken }
            let remedy = "`trivet restore \(source) --replace` sets them aside"
            throw JobFailure("\(place.path) already has files that are not from a backup; \(remedy)")
        }
        try await makeCopy("restored", of: place, replacing: true)
        guard try await !place.hasFiles() else { throw taken }
        _ = try await places.locate(source).swap(in: "restored", keeping: "empty")
        let unused: [String] = [place.copy("empty")] + (place.isMountPoint ? [place.copy("")] : [])
        _ = try? await Shell.run(Command("find", unused + ["-maxdepth", "0", "-empty", "-delete"]))
        context.log.say("the files are in \(place.path)")
    }

    private func volume(_ action: String) -> Command {
        Command(context.places.docker, ["volume", action, "--", source])
    }

    private func makeCopy(_ label: String, of place: HostPlace, replacing: Bool) async throws {
        try HostFile.makeDirectory(place.base)
        try await LinklessMount.with(place.base) { base in
            let copy = "\(base)/\(Paths.rest(of: place.copy(label), behind: place.base))"
            let staging = "\(base)/\(Paths.rest(of: place.copy("making"), behind: place.base))"
            if replacing { try await context.removeTree(copy) }
            guard Inode(copy) == nil else { throw JobFailure(BackupCommands.Status.present) }
            try HostFile.makeDirectory(Paths.directory(of: staging), mode: 0o700)
            try await context.stage(restore, in: staging) { try await Renames.move($0, toFreeName: copy) }
        }
    }
}
