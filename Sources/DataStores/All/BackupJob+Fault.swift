import EngineTypes
import Engines
import Escaping
import Planning
import Systems

/// Validates a job's names and paths, which become arguments of programs that run as root. They are untrusted: they
/// come from operators, from peers, or through `trivet restore --all` from a repository that every host can write to.
extension BackupJob {
    /// The validation error for a name or path that could escape its directory, or nil if the job is valid.
    package var fault: String? {
        if let item, let store = item.store, !store.isValid(item) {
            return "`\(item.name)` is not a valid \(item.kind.noun) name"
        }
        return switch self {
        case .check(let part) where !(0..<30).contains(part):
            "the backup repository is checked in parts 0 to 29, not \(part)"
        case .restore(let restore): restore.fault
        default: nil
        }
    }
}

extension BackupRestore {
    fileprivate var fault: String? {
        let isInCeph: Bool = snapshot.cephSnapshot != nil && item.kind == .volume
        guard isInCeph || (!snapshot.id.isEmpty && snapshot.id.allSatisfy({ $0.isASCII && $0.isHexDigit })) else {
            return "`\(snapshot.id)` is not a valid backup ID"
        }
        guard isInCeph || Self.components(of: snapshot.folder)?.count == 1 else {
            return "`\(snapshot.folder)` is not a valid backup folder"
        }
        if let path, Self.components(of: path) == nil { return "`\(path)` is not a valid path in a volume" }
        let isNamed = item.store?.isValidTarget(of: self) ?? true
        return isNamed ? nil : "`\(into)` is not a valid name for the restored data"
    }
}
