import AgentAPI
import Engines
import Estate
import FoundationEssentials
import Hummingbird
import Planning
import ServiceLifecycle
import Systems
import Timeouts

/// Runs scheduled jobs and one-off containers, and serves the API that lists and starts them.
struct JobsPart: AgentPart {
    let system = JobsSystem.name
    private let clock: JobScheduler
    private let peers: Peers

    init(_ context: AgentContext, heartbeats: HeartbeatStore) {
        peers = context.peers
        clock = JobScheduler(
            runner: JobRunner(docker: context.docker, logs: TaskLogs(http: context.http, socket: context.paths.socket)),
            table: context.table,
            leader: context.leader
        ) { run in
            guard run.state != .running else { return await heartbeats.take(.started, of: Job.watch(run.job)) }
            // A skipped run counts as a success, so that pausing a service raises no alert about its jobs.
            await heartbeats.take(
                run.state == .failed ? .failed(code: run.exitCode) : .succeeded,
                of: Job.watch(run.job)
            )
            if run.state == .failed {
                await context.journal.note(what: "job failed", subject: run.job, detail: run.reason ?? "")
            }
        }
    }

    var services: [any Service] { [clock] }

    func addRoutes(to router: Router<BasicRequestContext>) {
        let oneOffs = OneOffRunner(docker: clock.runner.docker)
        router.accept(JobsAPI.startOneOff) { call in try await oneOffs.start(call.body()) }
        router.serve(JobsAPI.renewOneOff) { call in try await oneOffs.renew(call.parameter("id"), now: TaskClock.date) }
        router.accept(JobsAPI.removeOneOff) { call in
            let text: String = call.query(Substring(OneOffRun.Ending.parameter)) ?? ""
            try await oneOffs.remove(call.parameter("id"), ending: OneOffRun.Ending(rawValue: text))
        }
        router.serve(JobsAPI.host) { _ in try await statuses() }
        router.serve(JobsAPI.estate) { _ in
            do { return try await statuses() } catch {
                guard let told: [JobStatus] = await peers.first(JobsAPI.host) else { throw error }
                return told
            }
        }
        router.serve(JobsAPI.run) { call in
            let name = try call.parameter("name")
            guard let job = clock.jobs.first(where: { $0.name == name }) else {
                throw AgentResponses.Refusal(.notFound, "there is no job \(name)")
            }
            if let running = try await clock.runner.runs().first(where: { $0.job == name && $0.state == .running }) {
                return running
            }
            let now = TaskClock.date
            return try await clock.runner.start(job, id: "asked-\(Int(now.timeIntervalSince1970))", now: now)
        }
    }

    private func statuses() async throws -> [JobStatus] {
        let runs = try await clock.runner.runs()
        let now = TaskClock.date
        return clock.jobs.map { job in
            let next = job.schedule.next(after: Int(now.timeIntervalSince1970), zone: LocalZone.rules)
            return JobStatus(
                job,
                next: Date(timeIntervalSince1970: Double(next)),
                runs: runs
            )
        }
    }
}
