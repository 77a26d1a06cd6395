import Estate
package import Planning

/// Commands about the repository itself: its locks, its snapshots and its place.
extension BackupCommands {
    /// Makes a job remove stale locks and wait for live ones first. A backup that turns out partial is marked afterwards.
    ///
    /// This surrounds the job because some jobs have their own PID namespace, in which every other process looks dead to restic.
    package static func guarded(
        _ command: Command,
        for job: BackupJob,
        settings: BackupSettings,
        volumeRoot: String = VolumeConfig.root
    ) -> Command {
        let file = ShellFile(PackageResources.repository_sh)
        let call: String
        switch job {
        case .tidy, .check: return command
        case .save: call = file.script("run_saving", [settings.estate, volumeRoot, settings.directory ?? ""])
        case .restore, .prove: call = file.script("run_reading", ["\(Status.away)"])
        }
        return Command("bash", ["-c", call + #" "$@""#, "trivet-backup", command.executable] + command.arguments)
    }

    /// Removes the locks of this host's dead processes, and those that nobody has renewed for 30 minutes.
    package static let removeStaleLocks = Command(restic, ["unlock", "--quiet"])

    /// Prints snapshots as JSON. A host with an empty cache fetches each of them first.
    package static func listSnapshots(_ filter: [String] = []) -> Command {
        Command(restic, ["snapshots", "--json", "--no-lock"] + filter, timeout: 120).whileProgressing
    }

    /// Succeeds if a directory is on the file system of the volumes or of the host itself, also through links and bind mounts.
    package static func isOnOwnDisks(_ directory: String) -> Command {
        let script = #"device=$(stat -L -c %d -- "$0") && stat -L -c %d / "$1" 2> /dev/null | grep -qx "$device""#
        return Command("sh", ["-c", script, directory, VolumeConfig.root], timeout: 10)
    }
}
