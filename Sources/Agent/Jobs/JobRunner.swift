import Engines
import Estate
import FoundationEssentials
import Planning
import Systems
import Timeouts

/// Starts job runs and stores them in the Swarm: an active run is a service, and a finished run is a config. Swarm
/// names are unique, so two leaders cannot start the same run.
struct JobRunner: Sendable {
    static let prefix = "trivet-job-"
    private static let kept = 10
    /// The time in which a run must find a host, and in which it is repeated if its container does not start.
    private static let startSeconds = 120.0

    let docker: Docker.Client
    let logs: TaskLogs

    /// Lists all runs. It reads services before configs, because a finishing run gets its config before its service is
    /// removed.
    func runs() async throws -> [JobRun] {
        let running = try await services().map(Self.run)
        let ended = try await docker.configs(labelled: Labels.job).values.compactMap {
            try? StatusCoding.decoder().decode(JobRun.self, from: Data($0))
        }
        return running.filter { run in !ended.contains { Self.name(of: $0) == Self.name(of: run) } } + ended
    }

    /// Starts one run of a job as a Swarm service.
    ///
    /// - Returns: the new run. If the job cannot start, the run is already marked as failed or skipped.
    func start(_ job: Job, id: String, now: Date) async throws -> JobRun {
        var run = JobRun(job: job.name, id: id, start: now)
        let name = "\(job.stack)_\(job.service)"
        let deployed = try await docker.services()
        let model = deployed.first { $0.spec.name == name }
        // Also check for an unfinished volume replacement or data rollback, because those do not mark deployment jobs
        // as paused.
        let swap = PendingSwap.all(among: deployed).first { model.map($0.affects) ?? false }
        let isPaused = Self.isPaused(model, in: job.stack, among: deployed)
        guard let model, !isPaused, swap == nil else {
            let isMissing = model == nil && !isPaused
            run.state = isMissing ? .failed : .skipped
            run.reason = isMissing ? "\(name) is not deployed" : "\(name) is paused"
            if let swap { run.reason = "\(swap.title) has not finished" }
            run.end = now
            try await record(run)
            return run
        }
        // Prefer a host that runs the service. It has the volumes and the image, so it needs no registry login.
        let beside = try await docker.tasks(filters: ["service": [model.id], "desired-state": ["running"]]).compactMap(
            \.node
        ).randomElement()
        let volumes = model.mounts.filter { $0.kind == "volume" }.compactMap(\.source)
        let node = if let beside { beside } else { try await docker.node(using: volumes) }
        try await docker.create(
            service: Self.spec(of: job, run: id, like: try await docker.spec(service: model.id), on: node)
        )
        return run
    }

    /// Whether a job's service is paused. A deployment job has no such label, so the rest of its stack decides.
    private static func isPaused(_ model: Docker.Service?, in stack: String, among all: [Docker.Service]) -> Bool {
        if model?.spec.labels?[Labels.paused] != nil { return true }
        guard model?.isJob ?? true else { return false }
        return all.contains { $0.spec.labels?[Labels.stack] == stack && $0.spec.labels?[Labels.pausedByFile] != nil }
    }

    static func spec(of job: Job, run: String, like model: JSONValue, on node: String?) -> JSONValue {
        var spec = singleTask(like: model, command: job.command, on: node)
        if let user = job.user { spec["TaskTemplate"]["ContainerSpec"]["User"] = .string(user) }
        spec["Name"] = .string(prefix + job.name)
        spec["Labels"] = [Labels.job: .string(job.name), Labels.run: .string(run)]
        return spec
    }

    /// Builds an unnamed spec for one task from a service's spec. It omits ports, aliases, labels and the health check,
    /// so that the task is never mistaken for the service.
    static func singleTask(like model: JSONValue, command: [String]?, on node: String?) -> JSONValue {
        var task = templateWithoutOwnNames(of: model)
        task["RestartPolicy"] = ["Condition": "none"]
        task["ContainerSpec"]["Labels"] = [:]
        task["ContainerSpec"]["Healthcheck"] = ["Test": ["NONE"]]
        task["ContainerSpec"]["TTY"] = false
        if let command {
            task["ContainerSpec"]["Command"] = .array(command.map(JSONValue.string))
            task["ContainerSpec"]["Args"] = .null
        }
        if case .array(let networks) = task["Networks"] {
            task["Networks"] = .array(networks.map { ["Target": $0["Target"]] })
        }
        if let node {
            let constraints = JSONValue.constraints(onNode: node, replacing: task["Placement"])
            task["Placement"] = ["Constraints": constraints]
        }
        return [
            "TaskTemplate": task,
            "Mode": ["Replicated": ["Replicas": 1]], "EndpointSpec": ["Mode": "dnsrr"],
        ]
    }

    /// Records the runs that have ended, and removes their services.
    func collect(_ jobs: [Job], now: Date, ended: (JobRun) async -> Void) async throws {
        for service in try await services() {
            let tasks = try await docker.tasks(filters: ["service": [service.id]]).newest
            let task = tasks.first
            let timeout = jobs.first { $0.name == service.spec.labels?[Labels.job] }?.timeout
            var run = Self.judged(Self.run(service), by: task, timeout: timeout, now: now)
            guard run.state != .running else { continue }
            let hasJustBegun = now.timeIntervalSince(run.start) < Self.startSeconds
            if hasJustBegun, try await docker.repeatFalseStart(of: service, tasks: tasks) { continue }
            if let task {
                run.host = try await docker.nodes().first { $0.id == task.node }?.name
                run.log = await logs.lastLines(100, of: task.id)
                run.failIfProgramIsMissing()
            }
            await ended(run)
            try await record(run)
            try await docker.remove(service: service.id)
        }
    }

    static func judged(_ run: JobRun, by task: Docker.Task?, timeout: Int?, now: Date) -> JobRun {
        var run = run
        let age = now.timeIntervalSince(run.start)
        run.reason = task?.terminalFailure
        if task?.isComplete == true || run.reason != nil {
            let hasExited = [.complete, .failed].contains(task?.status?.state)
            run.end = hasExited ? task?.status?.timestamp.flatMap(DockerTime.parse) : nil
            run.exitCode = hasExited ? task?.status?.container?.exitCode : nil
        } else if let timeout, age > Double(timeout) {
            run.reason = "it was stopped after \(Periods.text(timeout))"
        } else if task?.node == nil, age > startSeconds {
            run.reason = "it could not be scheduled on any host: \(task?.status?.error ?? "Swarm gives no reason")"
        } else {
            return run
        }
        run.state = run.reason == nil ? .succeeded : .failed
        run.end = run.end ?? now
        return run
    }

    /// Removes old runs, and all runs of deleted jobs. Manual runs are counted separately, so that they never evict
    /// scheduled ones.
    func forget(keeping jobs: [Job]) async throws {
        let groups = Dictionary(grouping: try await runs().filter { $0.state != .running }) {
            "\($0.job) \(Int($0.id) == nil)"
        }
        for runs in groups.values {
            let count = jobs.contains { $0.name == runs[0].job } ? Self.kept : 0
            for run in runs.sorted(by: { $0.start > $1.start }).dropFirst(count) {
                try await docker.remove(config: Self.name(of: run))
            }
        }
    }

    private func record(_ run: JobRun) async throws {
        let content = Array(try StatusCoding.encoder().encode(run))
        // Tolerate an existing record of this run, because the previous Swarm leader may have created it.
        do {
            try await docker.create(config: Self.name(of: run), content, labels: [Labels.job: .string(run.job)])
        } catch let failure as Docker.Failure where failure.code == .conflict {}
    }

    private func services() async throws -> [Docker.Service] {
        try await docker.services(filters: ["label": [Labels.job]])
    }

    private static func name(of run: JobRun) -> String { "\(prefix)\(run.job).\(run.id)" }

    private static func run(_ service: Docker.Service) -> JobRun {
        let labels = service.spec.labels ?? [:]
        return JobRun(
            job: labels[Labels.job] ?? "",
            id: labels[Labels.run] ?? "",
            start: service.created.flatMap(DockerTime.parse) ?? TaskClock.date
        )
    }
}
