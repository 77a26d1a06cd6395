import Escaping
import FoundationEssentials
package import Hosts
import Planning
import Platform
import Systems

/// Changes what a host has at `/srv/trivet`, while its volumes move to Ceph. Each case can be repeated.
package enum StorageSwitch: HostJob {
    /// Mounts CephFS at the second mount point, as a new client.
    case mountStaging
    /// Renames the local files, so that CephFS can be mounted in their place.
    case setAside
    /// Undoes ``setAside``, and any mount that has followed it.
    case restore
    /// Gives the local files the name under which they expire, and declares those in CephFS the real ones.
    case commit

    package static let name = "storage-switch"
    static let aside = "\(VolumeConfig.root)-aside"
    private static let root = VolumeConfig.root

    static func isCeph(_ type: String?) -> Bool { ["ceph", "fuse.ceph-fuse"].contains(type) }
    static var hasCephMount: Bool { isCeph(Mount.mounted(at: root)) }

    package func run(in job: HostJobContext<Never>) async throws -> NoReply {
        switch self {
        case .mountStaging:
            await CephCopy.unbindAll()
            try HostFile.makeDirectory(Paths.directory(of: VolumesSystem.stagingPath), mode: 0o700)
            // The directory of a dead mount cannot be inspected.
            if Mount.mounted(at: VolumesSystem.stagingPath) == nil {
                try HostFile.makeDirectory(VolumesSystem.stagingPath)
            }
            try await Systemd.reload()
            try await Systemd.act("restart", VolumesSystem.stagingUnit)
        case .setAside:
            // The client must return its rights to the files, or the next one would wait for them.
            await CephCopy.unbindAll()
            if Mount.mounted(at: VolumesSystem.stagingPath) != nil {
                try await Systemd.act("stop", VolumesSystem.stagingUnit)
            }
            guard Inode(Self.aside) == nil, Inode(Self.root) != nil, !Self.hasCephMount else { break }
            try await rename(Self.root, to: Self.aside)
        case .restore:
            guard Inode(Self.aside) != nil else { break }
            try await Mount.retire(Self.root)
            try await removeEmptyDirectories(at: Self.root)
            try await rename(Self.aside, to: Self.root)
        case .commit: try await commit()
        }
        return NoReply()
    }

    private func commit() async throws {
        guard Self.hasCephMount else {
            throw Failure(.failed, "CephFS is not mounted at \(Self.root)", next: "read `journalctl -u \(Mount.unit)`")
        }
        // Another host may be removing it too.
        try await Shell.check(Command("rm", ["-f", "\(Self.root)/\(CephCopy.mark)"]))
        try HostFile.remove(CephCopy.copied)
        try await removeEmptyDirectories(at: Self.aside)
        guard Inode(Self.aside) != nil else { return }
        try await rename(Self.aside, to: "\(LocalFiles.keptPrefix)\(Int(Date().timeIntervalSince1970))")
    }

    /// Removes a storage root that has never had a volume.
    private func removeEmptyDirectories(at path: String) async throws {
        guard !Self.isCeph(Mount.mounted(at: path)) else { return }
        _ = try await Shell.run(Command("rmdir", ["\(path)/volumes", path]))
    }

    /// Fails if the new name has files.
    private func rename(_ old: String, to new: String) async throws {
        try await Shell.check(Command("mv", ["--no-target-directory", old, new]), what: "renaming \(old) failed")
        try await Shell.check(Command("sync", [Paths.directory(of: new)]))
    }
}
