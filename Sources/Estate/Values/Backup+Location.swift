import Escaping

extension BackupTarget {
    /// Returns the warning that backups are stored on the estate's own disks, and would be lost along with the original
    /// data.
    package static func insideWarning(_ target: String) -> String {
        "the backups at \(target) are on the estate's own disks and would not survive the loss of the estate; "
            + "set `backup:` to an off-site location, then run `trivet backup init`"
    }

    /// The name or address of the server, without a login or port.
    fileprivate var serverName: String? {
        switch self {
        case .sftp(.remote(_, let host, _), _): return host
        case .rest(let address), .s3(let address):
            let authority = (address.bytes(after: "://") ?? address).bytes(before: "/")
            let server = authority.bytes(after: "@") ?? authority
            return server.bytes(after: "[")?.bytes(before: "]") ?? server.bytes(before: ":")
        default: return nil
        }
    }
}

extension Estate {
    private static let dataDirectories = ["/srv/trivet", "/var/lib/docker", "/var/lib/mysql", "/var/lib/trivet"]

    /// Whether the backup repository is in the estate's own storage, or on one of its hosts or routes. This considers
    /// only the estate file, so it cannot detect symbolic links or mounts on the hosts.
    package var storesOwnBackups: Bool {
        if case .directory(let path) = backup?.target {
            let plain = "/" + Paths.components(of: path).filter { $0 != "." }.joined(separator: "/")
            return Self.dataDirectories.contains { Paths.isWithin(plain, $0) }
        }
        guard let server = backup?.target.serverName?.lowercased() else { return false }
        let isRouted = stacks.flatMap(\.routes).contains { $0.hostName == server }
        return isRouted || hostAliases.contains { $0.lowercased() == server }
    }

    /// The names and addresses that lead to one of the estate's hosts.
    var hostAliases: [String] {
        var names = ["localhost", "127.0.0.1", "::1", network.service]
        for host in hosts {
            names += [host.name, host.address]
            if case .remote(_, let server, _) = host.ssh { names.append(server) }
        }
        return names
    }
}
