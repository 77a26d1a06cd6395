import Estate
import FoundationEssentials
import Hosts
import Logging
import Systems
import Timeouts

/// Starts scheduled jobs and records their results. Only the agent on the Swarm leader does this.
struct JobScheduler: CancellableService {
    let runner: JobRunner
    let table: RoutingTableController
    let leader: LeaderTask
    /// Receives each scheduled run when it starts, and every run when it ends.
    let report: @Sendable (JobRun) async -> Void
    private let installed = InstalledJobs()

    var jobs: [Job] { installed.all }

    func work() async {
        var begun: [String: Int] = [:]
        await leader.run("running scheduled jobs") {
            try await SharedTimer.wait(.seconds(jobs.isEmpty ? 10 : 2))
        } leading: {
            try await pass(&begun)
        }
    }

    /// Records the job runs that have ended, and starts the jobs that are due.
    ///
    /// - Parameter begun: the last schedule slot that was handled for each job, which avoids repeated Swarm queries.
    private func pass(_ begun: inout [String: Int]) async throws {
        let jobs = jobs
        let now = TaskClock.date
        let services = await table.lastReading()?.view.services ?? []
        if services.contains(where: { $0.name.hasPrefix(OneOffRun.prefix) }) {
            try await OneOffRunner(docker: runner.docker).removeAbandoned(now: now)
        }
        if services.contains(where: { $0.name.hasPrefix(JobRunner.prefix) }) {
            try await runner.collect(jobs, now: now, ended: report)
        }
        for job in jobs {
            guard
                let turn = Self.turn(
                    of: job,
                    now: Int(now.timeIntervalSince1970),
                    zone: LocalZone.rules,
                    since: installed.applied
                ), begun[job.name] != turn
            else { continue }
            let runs = try await runner.runs().filter { $0.job == job.name }
            // Skip this slot if it already has a run, or if the previous run is still in progress.
            if !runs.contains(where: { $0.id == "\(turn)" || $0.state == .running }) {
                let run = try await runner.start(job, id: "\(turn)", now: now)
                await report(run)
                try await runner.forget(keeping: jobs)
            }
            begun[job.name] = turn
        }
    }

    /// Returns the scheduled start of the job that is due now, if any. A missed start is caught up for two hours,
    /// provided that the job had already been applied at that time.
    static func turn(of job: Job, now: Int, zone: ZoneRules, since: Int) -> Int? {
        let last = job.schedule.last(before: now, zone: zone)
        guard last.time >= since, now - last.time < 7200 else { return nil }
        // A wall time cannot identify the run, because it comes again when the operator changes the time zone.
        return job.timezone == nil ? last.turn : last.time
    }
}
