package import Hosts
package import Planning
package import Systems

/// Steers the backup jobs of stack dumps on their host. The reply tells whether the signal has taken effect.
package enum DumpSignal: HostJob {
    /// Tells a restore that the stack's services have stopped. It has no effect if the job has ended.
    case proceed(BackupRestore)
    /// Ends a restore. It has an effect only if the job is running and has not begun to swap, so the data is unchanged.
    case cancel(BackupRestore)
    /// Lets the next dump be saved, however much smaller it is than the previous one.
    case acceptSmaller(BackupItem)

    package static let name = "dump-signal"

    package func run(in job: HostJobContext<Never>) async throws -> Bool { try await set(in: DumpMarkers(root: "")) }

    func set(in markers: DumpMarkers) async throws -> Bool {
        switch self {
        case .proceed(let restore):
            return try markers.claim(.stopped, of: restore.into) || markers.has(.stopped, restore.into)
        case .cancel(let restore):
            guard try markers.claim(.decided, of: restore.into) else { return false }
            // The job cannot swap any more. Stopping it only saves time.
            _ = try? await Shell.run(Command("systemctl", ["stop", "--no-block", "trivet-backup.service"]))
            return true
        case .acceptSmaller(let item):
            try markers.acceptSmallerDump(of: item.service)
            return true
        }
    }
}
