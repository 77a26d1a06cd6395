import FoundationEssentials
import Glibc
package import Planning

extension Program: HostResource {
    package func observe() async throws -> Observed {
        Observed(
            exists: HostFile.exists(path),
            isOwn: FileStamp(path).map { $0 == FileStamp(OwnBinary.real) } ?? false,
            format: HostFormat.noted()
        )
    }

    /// Installs the Trivet binary. The host's data is migrated first, so that the new version's services can read it.
    package func apply(_ change: Change, report: @escaping Reporter) async throws {
        try HostFormat.migrate(to: format)
        let beside = "\(path).next"
        if OwnBinary.place == beside {
            // Update the modification time, so that running services count as outdated and are restarted.
            try FileManager.default.setAttributes([.modificationDate: Date.now], ofItemAtPath: beside)
            guard unsafe rename(beside, path) == 0 else { throw HostFile.systemFailure("replacing \(path)") }
        } else if OwnBinary.place != path {
            try HostFile.write(path, try OwnBinary.content(), mode: "0755")
        }
    }
}
