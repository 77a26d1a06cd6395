import Escaping
package import Hosts
import Planning
package import Systems

extension HostAccess {
    /// Runs a job through the host's session, and drops its events. The job's input is closed from the start.
    ///
    /// - Parameter timeout: the seconds without progress after which the job is stopped.
    package func runJob<Job: HostJob>(_ job: Job, on host: String, timeout: Double = 60) async throws -> Job.Reply {
        let result = try await run(try job.command(timeout: timeout).whileProgressing, on: host)
        let output = HostJobOutput<Job>()
        for line in result.errors.splitBytes(at: "\n") { _ = output.read(line) }
        let what = "the \(Job.name) job ended with status \(result.status), and without a result"
        return try output.reply(from: host, ifLost: Failure(.failed, what, next: "run the same command again"))
    }
}
