internal import Engines
internal import Escaping
internal import Systems

/// Names and paths of a job become arguments of programs that root runs. People type them, peers send them, and each host can write
/// them into the repository, from which `trivet restore --all` takes them.
extension BackupJob {
    /// Says which of them leads out of its directory; nil when all are in order.
    package var fault: String? {
        if let item, item.kind == .volume, ![item.volume, item.host ?? item.volume].allSatisfy(VolumeName.isValid) {
            return "`\(item.name)` cannot name a volume"
        }
        if let item, item.kind == .database, !Paths.staysInside(item.name) || item.name.unicodeScalars.count > 64 {
            return "`\(item.name)` cannot name a database"
        }
        return switch self {
        case .check(let part) where !(0..<30).contains(part): "the repository is checked in parts 0 to 29, not \(part)"
        case .restore(let restore): restore.fault
        default: nil
        }
    }
}

extension BackupRestore {
    fileprivate var fault: String? {
        guard !snapshot.id.isEmpty, snapshot.id.allSatisfy({ $0.isASCII && $0.isHexDigit }) else {
            return "`\(snapshot.id)` cannot be a backup's ID"
        }
        guard Self.names(in: snapshot.folder)?.count == 1 else {
            return "`\(snapshot.folder)` cannot be a backup's folder"
        }
        if let path, Self.names(in: path) == nil { return "`\(path)` is no path on a volume" }
        let isNamed =
            switch item.kind {
            case .volume: path == nil ? VolumeName.isValid(into) : Self.names(in: into)?.count == 1
            // To MariaDB's client that would be an option.
            case .database: !into.isEmpty && into.utf8.first != UInt8(ascii: "-")
            case .registry, .certificates, .users, .estate: true
            }
        return isNamed ? nil : "`\(into)` cannot be the name of what is restored"
    }

    /// The components of a path, or nil when one is empty, `.` or `..`.
    private static func names(in path: String) -> [String]? {
        let names = path.splitBytes(at: "/", keepingEmpty: true)
        return names.contains { ["", ".", ".."].contains($0) } ? nil : names
    }
}
