import Engines
import Escaping
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// Gives a copy its own version of everything that the stack mounts.
///
/// An overlay needs time and space only for the files that the copy changes, but the files below it must hold still.
/// Where they do not, or the kernel refuses the overlay, all files are copied.
struct CopyFiles: Sendable {
    /// The directories through which a container could reach the host's sockets, devices or Docker's own files.
    private static let closed = ["/run", "/var/run", "/var/spool", "/proc", "/sys", "/dev", "/var/lib/docker"]

    /// The time for which the rehearsal of an update may pause the live containers.
    private static let longestUnaskedPause = Duration.seconds(3)

    let copy: StackCopy
    let paths: CopyPaths
    let context: JobContext

    private var storage: VolumeConfig { context.request.volumes ?? VolumeConfig(engine: .directory) }
    private var usesSnapshot: Bool { storage.engine == .ceph && copy.purpose != .rehearsal }

    /// Holds the current volumes still. The agents remove the snapshot once no copy claims it.
    func takeSnapshot(for services: [Docker.Service]) async throws {
        let current = services.flatMap(\.mounts).compactMap(volume).filter { past(of: $0) == nil }
        guard usesSnapshot, !current.isEmpty else { return }
        let ceph = try FileSystem.facts(storage.root)
        guard Double(ceph.available) > Double(ceph.size) * (1 - AutomaticSnapshots.highestUsage) else {
            throw Failure(.refused, "Ceph is too full for a snapshot of the volumes", next: "trivet storage")
        }
        let words: [String] = [VolumeScripts.allVolumes, copy.snapshot]
        let command = VolumeScripts(config: storage).keeping("make_snapshot", words, within: 60)
        try await Shell.check(command, what: "making a snapshot of the volumes failed")
    }

    /// Returns the copy's file or directory for each source of a mount.
    func make(for services: [Docker.Service]) async throws -> [String: String] {
        try HostFile.makeDirectory(paths.files, mode: 0o700)
        let written = Set(services.flatMap(\.written).compactMap(\.source))
        var places: [String: String] = [:]
        var seen: Set<String> = []
        for mount in services.flatMap(\.mounts) where mount.kind != "tmpfs" {
            guard let source = mount.source, !source.isEmpty, seen.insert(source).inserted else { continue }
            let place = "\(paths.files)/\(seen.count)"
            if try await make(place, for: mount, isWritten: written.contains(source)) { places[source] = place }
        }
        return places
    }

    /// Returns whether the mount has a copy.
    private func make(_ place: String, for mount: Docker.Service.Mount, isWritten: Bool) async throws -> Bool {
        let source: String = mount.source ?? ""
        let name: String? = volume(of: mount)
        let restore: BackupRestore? = past(of: name ?? source)
        if let restore, restore.snapshot.cephSnapshot == nil {
            context.log.progress("restoring \(restore.item)")
            try await context.stage(restore, in: "\(paths.directory)/staging") {
                try await Renames.move($0, toFreeName: place)
            }
            return true
        }
        if let name, let snapshot = restore?.snapshot.cephSnapshot ?? (usesSnapshot ? copy.snapshot : nil) {
            let files = "\(storage.root)/\(VolumePast.path(of: name, in: snapshot))"
            guard FileSystem.isDirectory(files) || restore != nil else { return false }
            try await provide(files, at: place, holdsStill: true, volume: name)
            return true
        }
        let found: String? = name == nil ? try await hostPath(of: mount) : name.map(storage.path)
        guard let files = found, Inode(files) != nil else {
            if name == nil { context.log.warn("\(source.visible) is left out, because it cannot be copied") }
            return false
        }
        let holdsStill: Bool = copy.purpose == .rehearsal || (name == nil && !isWritten)
        try await provide(files, at: place, holdsStill: holdsStill, volume: mount.kind == "bind" ? nil : name ?? source)
        return true
    }

    private func past(of source: String) -> BackupRestore? {
        copy.past.first { $0.item.kind.isFiles && $0.item.volume == source }
    }

    /// The name of the Trivet volume behind a mount. Of one for each replica or host, the first or this host's is used.
    private func volume(of mount: Docker.Service.Mount) -> String? {
        guard mount.kind ?? "volume" == "volume", let source = mount.source,
            [nil, VolumeDriver.name].contains(mount.volume?.driver?.name)
        else { return nil }
        let name = ImageVolume.names(for: source, replicas: 1).first ?? "\(source.bytes(before: "{{"))\(copy.host)"
        guard VolumeName.isValid(name) else { return nil }
        // An external volume names no driver, and may be one of Docker's own.
        let isKnown: Bool = mount.volume?.driver?.name != nil || past(of: name) != nil
        return isKnown || FileSystem.isDirectory(storage.path(of: name)) ? name : nil
    }

    /// Returns the path of a bind mount or of a plain local volume. Anything else would lead to something live.
    private func hostPath(of mount: Docker.Service.Mount) async throws -> String? {
        let source: String = mount.source ?? ""
        guard mount.kind == "bind" else {
            let format = "{{if and (eq .Driver \"local\") (not .Options)}}{{.Mountpoint}}{{end}}"
            let found = try await Shell.run(
                Command(context.places.docker, ["volume", "inspect", "-f", format, "--", source])
            )
            return found.succeeded ? found.lines.first.flatMap { $0.isEmpty ? nil : $0 } : nil
        }
        let real: String = try await Shell.check(Command("realpath", ["-mz", "--", source])).output.bytes(before: "\0")
        guard !Self.closed.contains(where: { Paths.isWithin(real, $0) || Paths.isWithin($0, real) }) else { return nil }
        let kind = try? FileManager.default.attributesOfItem(atPath: real)[.type] as? FileAttributeType
        return kind == .typeDirectory || kind == .typeRegular ? real : nil
    }

    private func provide(_ files: String, at place: String, holdsStill: Bool, volume: String?) async throws {
        if holdsStill, FileSystem.isDirectory(files), try await overlay(files, at: place) { return }
        context.log.progress("copying \((volume ?? files).visible)")
        let usage = try await Shell.run(Command("du", ["-sxB1", "--", files], timeout: 600).whileProgressing)
        try context.requireRoom(forCopy: Int(usage.output.bytes(before: "\t")) ?? 0, in: paths.directory)
        let slash: String = FileSystem.isDirectory(files) ? "/" : ""
        let options = ["-aHAXSx", "--numeric-ids", "--delete", "--modify-window=-1", "--", files + slash, place]
        let rsync = Command("rsync", options, timeout: 600).whileProgressing
        let tree = try await FileTree(files, skipping: [], repository: nil)
        let began: Date = holdsStill ? .distantFuture : try await tree.flush()
        let first = try await Shell.run(rsync)
        guard !holdsStill, try await tree.hasChanges(since: began) else {
            return try JobFailure.check(first.status, words: Failure.tail(first.errors))
        }
        // The files of a database fit together only if they are from one moment.
        let pause: Duration = try await ContinuousClock().measure { _ = try await Shell.run(rsync) }
        guard copy.purpose != .trial || pause < Self.longestUnaskedPause else {
            throw JobFailure("copying \((volume ?? files).visible) would pause the live application for too long")
        }
        let freeze = ContainerFreeze(docker: context.places.docker, path: files, volume: volume)
        switch try await freeze.run("\(rsync) || [ $? = 24 ]", expecting: pause) {
        case .done: break
        case .disturbed: context.log.warn("\((volume ?? files).visible) has changed while it was copied")
        case .failed(let cause): throw JobFailure("\((volume ?? files).visible) cannot be copied: \(cause)")
        }
    }

    /// Returns false if the kernel refuses the overlay.
    private func overlay(_ lower: String, at place: String) async throws -> Bool {
        guard !lower.containsByte(of: ",:\\\"") else { return false }
        let layer = "\(paths.changes)/\(Paths.name(of: place))"
        for directory in [place, "\(layer)/upper", "\(layer)/work"] { try HostFile.makeDirectory(directory) }
        for program in ["chown", "chmod"] {
            try await Shell.check(Command(program, ["--reference=\(lower)", "\(layer)/upper"]))
        }
        let options = "lowerdir=\(lower),upperdir=\(layer)/upper,workdir=\(layer)/work"
        // Without `redirect_dir`, an application could not rename its directories.
        for extra in [",redirect_dir=on", ""] {
            let mounting = Command("mount", ["-t", "overlay", "overlay", "-o", options + extra, place])
            if try await Shell.run(mounting).succeeded { return true }
        }
        return false
    }
}

extension JobContext {
    /// Throws unless a tenth of the disk stays free for the live applications.
    func requireRoom(forCopy bytes: Int, in directory: String) throws {
        try requireRoom(bytes + FileSystem.facts(directory).size / 10, in: directory)
    }
}
