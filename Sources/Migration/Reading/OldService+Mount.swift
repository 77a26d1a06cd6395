import EngineTypes
import Escaping

extension OldService {
    struct Mount {
        private static let sharedFileSystems: Set = [
            "ceph", "fuse.ceph-fuse", "fuse.ceph", "nfs", "nfs4", "fuse.glusterfs", "cifs", "smb3", "gfs2", "ocfs2",
        ]

        /// The path on the old server. It is empty for a volume that exists only on another node.
        var path: String
        var volume: String?
        var target: String
        var isReadOnly: Bool
        /// Whether the path has the files only while a container runs. The final sync would find it empty.
        var isUnmountedOnStop = false

        var isTimeZone: Bool { ["/etc/localtime", "/etc/timezone"].contains(target) }

        /// Whether a Swarm task on another node sees the same files as the inspected node.
        func isSameOnAllNodes(of old: OldServer) -> Bool {
            isTimeZone || Self.sharedFileSystems.contains(old.lines("filesystem", path).last ?? "")
        }

        static func all(of container: JSONValue, on old: OldServer) -> [Mount] {
            let volumes = old.docker("volumes")
            let mounts = container["Mounts"].items.filter { $0["Type"] != "tmpfs" }.map { inspected in
                var mount = Mount(
                    path: inspected["Source"].text ?? "",
                    volume: inspected["Name"].text,
                    target: inspected["Destination"].text ?? "",
                    isReadOnly: inspected["RW"] == false
                )
                mount.readDriver(of: volumes.first { $0["Name"] == inspected["Name"] } ?? inspected)
                return mount
            }
            return mounts.sorted { $0.target < $1.target }
        }

        private mutating func readDriver(of volume: JSONValue) {
            let options = volume["Options"]
            let flags = (options["o"].text ?? "").splitBytes(at: ",")
            if let device = options["device"].text, flags.contains("bind") || flags.contains("rbind") {
                path = device
            } else if options["type"] != "tmpfs" {
                let hasPlugin = !["", "local", "local-persist"].contains(volume["Driver"].text ?? "")
                isUnmountedOnStop = hasPlugin || options["device"] != .null
            }
        }
    }
}
