import Estate
package import Planning
import Systems

/// What a host keeps below `/srv/trivet`, before that moves to Ceph.
package struct LocalFiles: Sendable, Equatable, Codable {
    package struct Size: Sendable, Equatable, Codable {
        package var bytes: Int
        /// The number of files, directories and links.
        package var files: Int

        package init(bytes: Int = 0, files: Int = 0) {
            self.bytes = bytes
            self.files = files
        }

        package static func + (left: Size, right: Size) -> Size {
            Size(bytes: left.bytes + right.bytes, files: left.files + right.files)
        }

        package var text: String { "\(ByteCount.text(bytes)) in \(files) file\(files == 1 ? "" : "s")" }
    }

    package struct Volume: Sendable, Equatable, Codable {
        package var isEmpty: Bool
        package var bytes = 0
        /// Identifies the names and contents of its files. It is computed only if another host has the same volume.
        package var digest: String?

        package init(isEmpty: Bool) { self.isEmpty = isEmpty }
    }

    package var volumes: [String: Volume] = [:]
    package var total = Size()
    package var hasSparseFiles = false
    package var registryBytes = 0
    /// The size of the host's disks for Ceph.
    package var diskBytes = 0
    /// The mount points and links that lead from the volumes to another file system.
    package var detours: [String] = []
    /// The services whose running containers use the files.
    package var services: [String] = []
    /// The running containers that use the files, and belong to no service.
    package var looseContainers: [String] = []
    /// The operator's own files and directories beside `volumes`.
    package var otherEntries: [String] = []
    /// The paths with the name that CephFS reserves for snapshots.
    package var reservedPaths: [String] = []

    package init() {}
}

/// The local files of all hosts, in the order of the estate file.
package struct EstateFiles: Sendable {
    package let hosts: [(name: String, files: LocalFiles)]

    package init(_ hosts: [(name: String, files: LocalFiles)]) { self.hosts = hosts }

    package var total: LocalFiles.Size { hosts.map(\.files.total).reduce(LocalFiles.Size(), +) }

    private func holders(of volume: String) -> [(name: String, files: LocalFiles)] {
        hosts.filter { $0.files.volumes[volume]?.isEmpty == false }
    }

    private var names: [String] { Set(hosts.flatMap(\.files.volumes.keys)).sorted() }

    /// The volumes that have files on several hosts.
    package var duplicates: [String] { names.filter { holders(of: $0).count > 1 } }

    /// The host whose files each volume gets in Ceph.
    package var owners: [String: String] {
        names.reduce(into: [:]) { owners, volume in
            owners[volume] = (holders(of: volume).first ?? hosts.first { $0.files.volumes[volume] != nil })?.name
        }
    }

    /// The reasons why a copy would lose files.
    package var obstacles: [Failure] {
        let conflicts: [Failure] = duplicates.compactMap { (volume: String) -> Failure? in
            let digests: [String?] = holders(of: volume).map { $0.files.volumes[volume]?.digest }
            guard digests.contains(where: { $0 == nil || $0 != digests[0] }) else { return nil }
            return Failure(
                .refused,
                "the volume \(volume) has different files on \(holders(of: volume).map(\.name).joined(separator: " and "))",
                next: "Ceph keeps one of them, so remove the others with `trivet volume remove \(volume) --host HOST`"
            )
        }
        let strays: [Failure] = hosts.dropFirst().flatMap { host, files in
            files.otherEntries.map { name in
                let what =
                    "\(VolumeConfig.root)/\(name) cannot move to Ceph, which gets such paths only from the first host"
                return Failure(
                    .refused,
                    what,
                    host: host,
                    next: "move it into a volume, or out of \(VolumeConfig.root)"
                )
            }
        }
        return conflicts + strays + hosts.flatMap { host, files in Self.obstacles(in: files).map { $0.on(host) } }
    }

    private static func obstacles(in files: LocalFiles) -> [Failure] {
        let detours: [Failure] = files.detours.map { path in
            Failure(
                .refused,
                "\(path) is a mount point or a link, which cannot move to Ceph",
                next: "make it a plain directory with the same files, and remove it from /etc/fstab"
            )
        }
        let loose: [Failure] = files.looseContainers.map { name in
            Failure(
                .refused,
                "the container \(name) uses files in \(VolumeConfig.root), but belongs to no service that Trivet can stop",
                next: "run `docker stop \(name)` on the host, and start it again when the estate has grown"
            )
        }
        let reserved: [Failure] = files.reservedPaths.map { path in
            Failure(.refused, "\(path) cannot move to Ceph, which reserves that name", next: "rename or remove it")
        }
        return detours + loose + reserved
    }
}
