import EngineTypes
import Engines
import Escaping
import Estate
package import Hosts
import Planning
package import Platform
import Systems

/// Describes a host's local volumes, and the containers that use them.
package struct LocalFilesSurvey: HostJob {
    package static let name = "local-files-survey"

    /// Whether to read the sizes, which takes a walk through all files.
    var measures = false
    /// The devices that Ceph gets on this host.
    var devices: [String] = []
    /// The volumes that need a digest.
    var duplicates: [String] = []

    private static let root = VolumeConfig.root
    private static let volumes = "\(root)/volumes"

    package func run(in job: HostJobContext<Never>) async throws -> LocalFiles {
        var found = LocalFiles()
        await addUsers(to: &found)
        for device in devices {
            let size = try await Shell.run(Command("blockdev", ["--getsize64", device]))
            found.diskBytes += size.lines.first.flatMap { Int($0) } ?? 0
        }
        guard Inode(Self.root) != nil, !StorageSwitch.hasCephMount else { return found }
        found.otherEntries = try FileSystem.names(in: Self.root).filter { name in
            let isEmpty: Bool = (try? FileSystem.names(in: "\(Self.root)/\(name)"))?.isEmpty == true
            return name != "volumes" && !name.hasBytePrefix(".") && !isEmpty
        }
        let names: [String] = (try? FileSystem.names(in: Self.volumes)) ?? []
        let places: [String] = [Self.root, Self.volumes] + names.map { "\(Self.volumes)/\($0)" }
        let mountPoints = try await Shell.check(Command("findmnt", ["--list", "--noheadings", "--output", "TARGET"]))
        found.detours =
            places.filter { Inode($0)?.kind == .link } + mountPoints.lines.filter { Paths.isWithin($0, Self.root) }
        for name in names.filter(VolumeName.isValid) {
            let entries: [String]? = try? FileSystem.names(in: "\(Self.volumes)/\(name)")
            found.volumes[name] = LocalFiles.Volume(isEmpty: entries?.isEmpty == true)
            if duplicates.contains(name) { found.volumes[name]?.digest = try await digest(of: name) }
        }
        if measures { try await measure(&found) }
        return found
    }

    /// A new host has no Docker yet.
    private func addUsers(to found: inout LocalFiles) async {
        let containers: [Docker.Container] = (try? await Docker.Client().containers()) ?? []
        for container in containers where container.state == .running || container.state == .paused {
            let isUser: Bool = (container.mounts ?? []).contains {
                $0.driver == VolumeDriver.name || Paths.isWithin($0.source ?? "", Self.root)
            }
            guard isUser else { continue }
            if container.swarmService.isEmpty {
                found.looseContainers.append((container.names?.first ?? container.id).trimmingBytePrefix("/"))
            } else {
                found.services.append(container.swarmService)
            }
        }
    }

    private func measure(_ found: inout LocalFiles) async throws {
        let bytes = try await usage(of: Self.root, ["--block-size=1", "--max-depth=2"])
        found.total.bytes = bytes[Self.root] ?? 0
        found.total.files = try await usage(of: Self.root, ["--inodes", "--summarize"])[Self.root] ?? 0
        let apparent: Int = try await usage(of: Self.root, ["--bytes", "--summarize"])[Self.root] ?? 0
        found.hasSparseFiles = apparent > found.total.bytes + (16 << 20)
        for name in found.volumes.keys { found.volumes[name]?.bytes = bytes["\(Self.volumes)/\(name)"] ?? 0 }
        let search = Command("find", [Self.root, "-xdev", "-name", ".snap", "-print", "-prune"])
        found.reservedPaths = Array(try await Shell.run(search.whileProgressing).lines.prefix(10))
        let registry: String = RegistryCleanup.directory(isShared: false)
        found.registryBytes = try await usage(of: registry, ["--block-size=1", "--summarize"])[registry] ?? 0
    }

    /// Returns the numbers that `du` prints, by path. Its exit status is ignored, because files come and go meanwhile.
    private func usage(of path: String, _ options: [String]) async throws -> [String: Int] {
        let lines = try await Shell.run(Command("du", options + ["--one-file-system", path]).whileProgressing).lines
        return lines.reduce(into: [:]) { $0[$1.bytes(after: "\t") ?? ""] = Int($1.bytes(before: "\t")) }
    }

    /// Leaves out the times, because each host got the files of a mounted directory at its own moment.
    private func digest(of volume: String) async throws -> String? {
        let options = [
            "--sort=name", "--mtime=@0", "--numeric-owner", "--format=gnu", "--use-compress-program=sha256sum",
        ]
        let archive = Command("tar", ["--create"] + options + ["--directory", "\(Self.volumes)/\(volume)", "."])
        let result = try await Shell.run(archive.whileProgressing)
        return result.succeeded ? String(result.output.prefix(64)) : nil
    }
}
