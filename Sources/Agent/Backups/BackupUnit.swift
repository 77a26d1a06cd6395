import EngineTypes
import Escaping
import FoundationEssentials
import Hosts
import Planning
import Systems
import Timeouts

/// The one unit in which a host's backup jobs run.
protocol BackupUnit: Sendable {
    /// Returns once the unit exists, which may be long before its command runs. Fails while the unit of another job exists.
    func start(_ job: BackupJob, running words: [String], log: String) async throws -> CommandResult
    func isAlive() async -> Bool
}

struct SystemdBackupUnit: BackupUnit {
    private let name = "trivet-backup.service"

    func start(_ job: BackupJob, running words: [String], log: String) async throws -> CommandResult {
        // Half of them are for what people ask for meanwhile; a restore is waited for.
        let processors = ProcessInfo.processInfo.activeProcessorCount / (job.isRestore ? 1 : 2)
        let options = [
            // The default description is the whole script, which would go into the journal.
            "--quiet", "--collect", "--unit=\(name)", "--description=Trivet backup job", "--nice=19",
            // By its nice value it gives way to nobody in another control group.
            "--property=CPUWeight=10", "--setenv=LC_ALL=C.UTF-8",
            "--setenv=\(TimeoutFactor.variable)=\(TimeoutFactor.current)",
            "--setenv=HOME=/root", "--setenv=GOMAXPROCS=\(max(1, processors))",
            "--setenv=RESTIC_PROGRESS_FPS=0.2", "--property=IOSchedulingClass=idle", "--property=MemoryMax=1G",
            "--property=StandardOutput=truncate:\(log)", "--property=StandardError=inherit",
        ]
        // systemd would put its own variables in the place of the scripts'.
        let escaped = words.map(Escape.dollars)
        return try await Shell.run(Command("systemd-run", options + ["--"] + escaped))
    }

    func isAlive() async -> Bool {
        let state = (try? await Systemd.show(name, ["ActiveState"]))?["ActiveState"].map(UnitState.init(name:))
        return [.active, .activating, .deactivating].contains(state)
    }
}
