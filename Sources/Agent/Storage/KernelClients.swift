import Hosts
import Synchronization
import Systems

/// Finds the client of this host's mount among the kernel's CephFS clients.
///
/// The kernel has other clients too. Backups, quotas and snapshots mount CephFS again, and an earlier mount lives on
/// while a process uses it. Locks and the fence must name the client that containers write through, and no other.
final class KernelClients: Sendable {
    private struct Match {
        var device: String
        var client: String
    }

    /// The kernel's debug directory. It has a subdirectory `FSID.client123` for each client.
    private let directory: String
    /// Queries a mount for its client name, `FSID.client123`. Returns nil if the mount hangs, fails or was replaced.
    private let ask: @Sendable (CephMountEntry) async -> String?
    private let known = Mutex<Match?>(nil)

    init(directory: String = "/sys/kernel/debug/ceph", ask: @escaping @Sendable (CephMountEntry) async -> String?) {
        self.directory = directory
        self.ask = ask
    }

    /// Returns the mount's client. The mount is queried only once, because it may hang later. The kernel does not reuse
    /// a device number while its client exists, so the result is valid as long as both are unchanged.
    func identity(of mount: CephMountEntry) async -> MountIdentity? {
        if let match = known.withLock({ $0 }), match.device == mount.device, let identity = status(of: match.client) {
            return identity
        }
        guard let client = await ask(mount) ?? onlyClientOfMountUser() else { return nil }
        known.withLock { $0 = Match(device: mount.device, client: client) }
        return status(of: client)
    }

    /// The addresses of all clients that Ceph still accepts.
    func living() -> [String] {
        ((try? FileSystem.names(in: directory)) ?? []).compactMap(status).filter { !$0.isBlocklisted }.map(\.client)
    }

    /// Identifies the mount's client when the agent starts while the mount hangs. If only one client is logged in as
    /// the mount's Ceph user, it must be the mount's.
    private func onlyClientOfMountUser() -> String? {
        let login = "name=\(CephNames.user.dropFirst("client.".count))"
        let clients = ((try? FileSystem.names(in: directory)) ?? []).filter { client in
            let options = HostFacts.text("\(directory)/\(client)/client_options")?.trimmed ?? ""
            return options.split(separator: ",").contains(login[...])
        }
        return clients.count == 1 ? clients.first : nil
    }

    private func status(of client: String) -> MountIdentity? {
        HostFacts.text("\(directory)/\(client)/status").flatMap(Self.identity)
    }

    /// Reads the lines `instance: client.4234 (2)10.0.0.2:0/1234567` and `blocklisted: false`.
    static func identity(_ text: String) -> MountIdentity? {
        let lines = text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
        guard let address = lines.first(where: { $0.first == "instance:" })?.last else { return nil }
        let plain = address.hasPrefix("(") ? String(address.drop { $0 != ")" }.dropFirst()) : address
        return MountIdentity(client: plain, isBlocklisted: lines.contains(["blocklisted:", "true"]))
    }
}
