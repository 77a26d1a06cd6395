import Engines
import Escaping
import Systems

/// Names and paths of a job become arguments of programs that root runs. People type them, peers send them, and each host can write
/// them into the repository, from which `trivet restore --all` takes them.
extension BackupJob {
    /// Says which of them leads out of its directory; nil when all are in order.
    package var fault: String? {
        if let item, let store = item.store, !store.isValid(item) {
            return "`\(item.name)` cannot name a \(store.noun)"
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
        guard Self.components(of: snapshot.folder)?.count == 1 else {
            return "`\(snapshot.folder)` cannot be a backup's folder"
        }
        if let path, Self.components(of: path) == nil { return "`\(path)` is no path on a volume" }
        let isNamed = item.store?.isValidTarget(of: self) ?? true
        return isNamed ? nil : "`\(into)` cannot be the name of what is restored"
    }
}
