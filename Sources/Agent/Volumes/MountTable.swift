import Escaping
import FoundationEssentials
import Systems

/// The kernel's mount table. Reading it does not access any mounted file system.
struct MountTable: Sendable, Equatable {
    struct Line: Sendable, Equatable {
        /// The directory within the file system that is mounted, such as `/`.
        var root: String
        var place: String
        var type: String
    }

    let lines: [Line]

    /// Parses `mountinfo` lines such as
    /// `36 35 98:0 /volumes/site_pages /var/www rw,noatime shared:1 - ceph 10.0.0.1:/ rw`.
    init(_ text: String) {
        lines = text.splitBytes(atAnyOf: "\n").compactMap { line in
            let words = line.splitBytes(atAnyOf: " ")
            guard let dash = words.firstIndex(of: "-"), dash >= 5, dash + 1 < words.count else { return nil }
            return Line(root: words[3], place: words[4], type: words[dash + 1])
        }
    }

    static func own() -> MountTable { MountTable(HostFacts.text("/proc/self/mountinfo") ?? "") }

    /// Returns the file system type of the topmost mount at exactly `path`, or nil if there is none.
    func type(at path: String) -> String? { lines.last { $0.place == path }?.type }

    /// Volumes that are mounted somewhere, such as in a container.
    var volumes: [String] {
        lines.compactMap { line in
            let parts = line.root.splitBytes(at: "/")
            guard parts.count >= 2, parts[parts.count - 2] == "volumes" else { return nil }
            return String(parts[parts.count - 1])
        }
    }

    /// Returns the volumes that any process on this host has mounted. Each mount namespace is read once.
    static func mountedVolumes() -> Set<String> {
        var seen: Set<String> = []
        var found: Set<String> = []
        for process in entries("/proc") where process.allSatisfy(\.isNumber) {
            for thread in entries("/proc/\(process)/task") {
                let place = "/proc/\(process)/task/\(thread)"
                guard let space = try? FileManager.default.destinationOfSymbolicLink(atPath: "\(place)/ns/mnt"),
                    seen.insert(space).inserted
                else { continue }
                found.formUnion(MountTable(HostFacts.text("\(place)/mountinfo") ?? "").volumes)
            }
        }
        return found
    }

    private static func entries(_ path: String) -> [String] {
        (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
    }
}
