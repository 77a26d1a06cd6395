package import Hosts
package import Planning
package import Systems

/// Steers the backup jobs of stack dumps on their host. The reply tells whether the signal has taken effect.
package struct DumpSignal: HostJob, Equatable {
    enum Action: Sendable, Codable, Equatable {
        case proceed(restore: String)
        case cancel(restore: String)
        case acceptSmaller(service: String)
    }

    package static let name = "dump-signal"

    let action: Action
    /// See ``JobPlaces/root``.
    var root = ""

    /// Tells a restore that the stack's services have stopped. It has no effect if the job has ended.
    package static func proceed(_ restore: BackupRestore) -> DumpSignal {
        DumpSignal(action: .proceed(restore: restore.into))
    }

    /// Ends a restore. It has an effect only if the job is running and has not begun to swap, so the data is unchanged.
    package static func cancel(_ restore: BackupRestore) -> DumpSignal {
        DumpSignal(action: .cancel(restore: restore.into))
    }

    /// Lets the next dump be saved, however much smaller it is than the previous one.
    package static func acceptSmaller(_ item: BackupItem) -> DumpSignal {
        DumpSignal(action: .acceptSmaller(service: item.service))
    }

    package func run(in job: HostJobContext<Never>) async throws -> Bool {
        let markers = DumpMarkers(root: root)
        switch action {
        case .proceed(let restore):
            return try markers.claim(.stopped, of: restore) || markers.has(.stopped, restore)
        case .cancel(let restore):
            guard try markers.claim(.decided, of: restore) else { return false }
            // The job cannot swap any more. Stopping it only saves time.
            _ = try? await Shell.run(Command("systemctl", ["stop", "--no-block", "trivet-backup.service"]))
            return true
        case .acceptSmaller(let service):
            try markers.acceptSmallerDump(of: service)
            return true
        }
    }
}
