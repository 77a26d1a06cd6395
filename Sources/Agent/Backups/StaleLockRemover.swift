import Logging
import Planning
import ServiceLifecycle
import Systems

/// Removes the repository's stale locks when a job on another host waits for one.
///
/// Only the host that took a lock can see that its process is dead. Other hosts would wait for 30 minutes.
struct StaleLockRemover: Service {
    let runner: BackupRunner
    let requests = WakeSignal()

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while true {
                await requests.raised()
                guard !Task.isCancelled else { return }
                // Skip the cleanup while a backup job runs here, because the job removes stale locks itself. Its own
                // lock may have a PID from another namespace, and would wrongly look stale to the agent.
                guard runner.settings() != nil, await !runner.unit.isAlive() else { continue }
                await Logger.agent.run(BackupCommands.removeStaleLocks)
            }
        }
    }
}
