import EngineTypes
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// The systemd unit in which a host's backup jobs run, one at a time.
protocol BackupUnit: Sendable {
    /// Starts the job and returns once the unit exists, which may be long before its command runs. Fails while the unit
    /// of another job exists.
    func start(_ job: BackupJob, running words: [String], log: String) async throws -> CommandResult
    func isAlive() async -> Bool
}

struct SystemdBackupUnit: BackupUnit {
    private let name = "trivet-backup.service"

    func start(_ job: BackupJob, running words: [String], log: String) async throws -> CommandResult {
        // Leave half of the CPUs to the applications. A restore gets all of them, because the operator is waiting.
        let processors = ProcessInfo.processInfo.activeProcessorCount / (job.isRestore ? 1 : 2)
        var options: [String] = [
            // The default description is the whole script, which would go into the journal.
            "--quiet", "--collect", "--unit=\(name)", "--description=Trivet backup job", "--nice=19",
            // The nice value has no effect across control groups, so the CPU weight is lowered too.
            "--property=CPUWeight=10", "--setenv=LC_ALL=C.UTF-8",
            "--setenv=\(TimeoutFactor.variable)=\(TimeoutFactor.current)",
            "--setenv=HOME=/root", "--setenv=GOMAXPROCS=\(max(1, processors))",
            "--setenv=RESTIC_PROGRESS_FPS=1", "--property=IOSchedulingClass=idle", "--property=MemoryMax=1G",
            "--property=StandardOutput=truncate:\(log)", "--property=StandardError=inherit",
        ]
        if job.expectsNoLock { options.append("--setenv=\(ResticAccess.lockWait)=0s") }
        // Escape dollar signs, because systemd would otherwise expand the scripts' variables.
        let escaped = words.map(Escape.dollars)
        return try await Shell.run(Command("systemd-run", options + ["--"] + escaped))
    }

    func isAlive() async -> Bool {
        let state = (try? await Systemd.show(name, ["ActiveState"]))?["ActiveState"].map(UnitState.init(name:))
        return [.active, .activating, .deactivating].contains(state)
    }
}
