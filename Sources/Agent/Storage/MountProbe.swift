internal import Engines
internal import FoundationEssentials
internal import Hosts
internal import Planning
internal import Systems

/// What can be seen of this host's mount.
protocol MountProbe: Sendable {
    /// Nil when nothing is mounted; reading it touches no file system.
    func mount() -> MountedFiles?
    /// The Ceph client behind it; nil when nobody says.
    func identity(of mount: MountedFiles) -> MountIdentity?
    func touch() async -> MountTouch
    func osds() -> [Int]
}

struct MountedFiles: Sendable, Equatable {
    /// `ceph` or `fuse.ceph-fuse`.
    var type: String
    /// Major and minor number: another one with each mounting.
    var device: String
}

extension MountedFiles {
    /// What is mounted at the very path, the topmost of several, by the kernel's list.
    init?(in list: String, at root: String) {
        let lines = list.split(separator: "\n").map { $0.split(separator: " ") }
        guard let words = lines.last(where: { $0.count > 6 && $0[4] == root }), let dash = words.firstIndex(of: "-"),
            dash + 1 < words.count
        else { return nil }
        self.init(type: String(words[dash + 1]), device: String(words[2]))
    }
}

struct MountIdentity: Sendable, Equatable {
    var client: String
    var isBlocklisted: Bool
}

enum MountTouch: Sendable, Equatable {
    case works
    case fails(String)
    case hangs
}

struct HostMountProbe: MountProbe {
    let root: String
    private let reader = FileSystemReader(mostStuck: 1)
    var sockets = "/run/ceph"
    /// Where the kernel tells of its own Ceph clients.
    var kernel = "/sys/kernel/debug/ceph"
    private let mounts: MountMemo<MountedFiles?>

    init(root: String) {
        self.root = root
        mounts = MountMemo { MountedFiles(in: $0, at: root) }
    }

    func mount() -> MountedFiles? { mounts.value }

    func identity(of mount: MountedFiles) -> MountIdentity? { mount.type == "ceph" ? kernelClient() : fuseClient() }

    /// Asks the file system and then the directory, which alone may be answered from a cache.
    func touch() async -> MountTouch {
        do {
            return try await reader.read(within: 3.3) { [root] () -> MountTouch in
                _ = try FileSystem.facts(root)
                return FileSystem.isDirectory(root) ? .works : .fails("it is no directory")
            } ?? .hangs
        } catch {
            return .fails((error as? Failure)?.words ?? "\(error)")
        }
    }

    func osds() -> [Int] {
        let names = (try? FileSystem.names(in: "/var/lib/ceph/osd")) ?? []
        return names.compactMap { $0.split(separator: "-").last.flatMap { Int($0) } }.sorted()
    }

    private func fuseClient() -> MountIdentity? {
        let names = (try? FileSystem.names(in: sockets)) ?? []
        for name in names where name.hasPrefix("ceph-client.") && name.hasSuffix(".asok") {
            guard let mounted = Ceph.AdminSocket("\(sockets)/\(name)").mounted(), mounted.metadata.place == root else {
                continue
            }
            return MountIdentity(client: mounted.address, isBlocklisted: mounted.isBlocked)
        }
        return nil
    }

    /// A directory for each client, called `FSID.client123`; one that is mounted no more may still be there.
    private func kernelClient() -> MountIdentity? {
        let names = (try? FileSystem.names(in: kernel)) ?? []
        let clients = names.compactMap { name -> (Int, MountIdentity)? in
            guard let number = name.components(separatedBy: ".client").last.flatMap({ Int($0) }),
                let identity = HostFacts.text("\(kernel)/\(name)/status").flatMap(Self.identity)
            else { return nil }
            return (number, identity)
        }
        let alive = clients.filter { !$0.1.isBlocklisted }
        return (alive.isEmpty ? clients : alive).max { $0.0 < $1.0 }?.1
    }

    /// `instance: client.4234 (2)10.0.0.2:0/1234567` and `blocklisted: false`
    static func identity(_ text: String) -> MountIdentity? {
        let lines = text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
        guard let address = lines.first(where: { $0.first == "instance:" })?.last else { return nil }
        let plain = address.hasPrefix("(") ? String(address.drop { $0 != ")" }.dropFirst()) : address
        return MountIdentity(client: plain, isBlocklisted: lines.contains(["blocklisted:", "true"]))
    }
}
