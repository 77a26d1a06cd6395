import Engines
import FoundationEssentials
import Hosts
import Platform
import Systems

/// The usage of a monitored disk, and whether it stores images or logs that can be pruned.
struct WatchedDisk: Sendable, Equatable {
    var path: String
    var space: Amount
    var inodes: Amount?
    var hasImages = false
    var hasLogs = false

    var status: DiskStatus { DiskStatus(path: path, space: space, inodes: inodes) }
}

protocol DiskProbe: Sendable {
    func disks() async -> [WatchedDisk]
}

/// Measures the root disk and any separate disks that store logs or the data of Docker, the databases or Ceph.
struct HostDiskProbe: DiskProbe {
    static let logs = "/var/log"
    static let images = "/var/lib/docker"
    static let engines = [DatabaseNames.data, PostgresNames.home, "/var/lib/ceph", "/var/lib/containerd"]

    /// Returns Docker's data directory, or nil if Docker does not report it.
    let images: @Sendable () async -> String?

    func disks() async -> [WatchedDisk] {
        let images = await images() ?? Self.images
        var disks: [(device: Int, disk: WatchedDisk)] = []
        for path in ["/", images, Self.logs] + Self.engines {
            guard let device = Self.device(of: path) else { continue }
            if !disks.contains(where: { $0.device == device }), let space = HostFacts.disk(path) {
                disks.append((device, WatchedDisk(path: path, space: space, inodes: HostFacts.inodes(path))))
            }
            guard let index = disks.firstIndex(where: { $0.device == device }) else { continue }
            if path == images { disks[index].disk.hasImages = true }
            if path == Self.logs { disks[index].disk.hasLogs = true }
        }
        return disks.map(\.disk)
    }

    private static func device(of path: String) -> Int? {
        let facts = try? FileManager.default.attributesOfItem(atPath: path)
        return facts?.number(.systemNumber)
    }
}
