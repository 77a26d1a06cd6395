package import Hosts
import Planning
import Systems

extension HostAccess {
    /// Runs a job through the host's session, and drops its events. The job's input is closed from the start.
    ///
    /// - Parameter timeout: the seconds without progress after which the job is stopped.
    package func runJob<Job: HostJob>(_ job: Job, on host: String, timeout: Double = 60) async throws -> Job.Reply {
        let result = try await run(try job.command(timeout: timeout).whileProgressing, on: host)
        return try HostJobOutput<Job>.reply(in: result, from: host)
    }
}
