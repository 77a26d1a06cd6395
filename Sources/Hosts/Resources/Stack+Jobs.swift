import Engines
import Estate
import Planning

/// A stack with jobs is deployed in parts, each service once: a second deployment would take away what it is rolled back to.
extension Stack {
    func deployInRounds(
        _ document: StackDocument,
        over running: [Observed.Service],
        images: [String: String],
        report: Reporter
    ) async throws {
        let docker = Docker.Client()
        for round in rounds {
            if let job = round.first, job.isJob, !isPaused(job, among: running) {
                try await awaitNeeds(of: job, docker, report)
                let run =
                    try await unfinishedRun(of: job, image: images[job.name], docker)
                    ?? String(UInt64.random(in: 0 ... .max), radix: 36)
                try await perform(job, run: run, document.keeping([job.name]), docker, report)
            } else if round.first?.isJob == false {
                try await deploy(document.keeping(round.map(\.name)), report: report)
            }
        }
        for gone in running where !services.contains(where: { $0.name == gone.name }) {
            try await docker.remove(service: "\(name)_\(gone.name)")
        }
    }

    /// A run that an earlier deployment began and did not see to its end is waited for, not begun again.
    private func unfinishedRun(of job: Service, image: String?, _ docker: Docker.Client) async throws -> String? {
        guard let service = try await docker.services().first(where: { $0.spec.name == "\(name)_\(job.name)" }),
            service.spec.labels?[Labels.configuration] == job.unfinished, let run = service.spec.labels?[Labels.run],
            image == nil || image == service.spec.taskTemplate?.containerSpec?.image
        else { return nil }
        let tasks = try await docker.tasks(of: service.id, labelled: Labels.run, run).newest
        return !tasks.isEmpty && tasks.allSatisfy { $0.defeat == nil && $0.node != nil } ? run : nil
    }

    private func perform(
        _ job: Service,
        run: String,
        _ document: StackDocument,
        _ docker: Docker.Client,
        _ report: Reporter
    ) async throws {
        let whole = "\(name)_\(job.name)"
        if try await !docker.services().contains(where: { $0.spec.labels?[Labels.run] == run }) {
            let exclusive = volumes.filter(\.exclusive).map(\.name).filter(
                document.volumes(of: job.name, in: name).contains
            )
            var document = document
            document.prepare(
                job: job.name,
                run: run,
                configuration: job.unfinished,
                on: try await docker.node(using: exclusive)
            )
            try await deploy(document, report: report)
        }
        var defeated: String?
        try await wait(for: [whole], docker, report) {
            guard let tasks = try? await docker.tasks(of: whole, labelled: Labels.run, run).newest else {
                return "Swarm to answer"
            }
            if tasks.count >= job.replicas ?? 1, tasks.allSatisfy(\.isComplete) { return nil }
            // Seen twice: Swarm may be about to try it again.
            let task = tasks.first { $0.defeat != nil }
            if let task, task.id == defeated { throw await failure(of: job, task, docker) }
            defeated = task?.id
            let stuck = tasks.first { $0.node == nil }?.status?.error
            return "the job \(job.name)" + (stuck.map { " (\($0))" } ?? "")
        }
        try await docker.setLabel(Labels.configuration, to: job.configuration, service: whole)
    }

    private func failure(of job: Service, _ task: Docker.Task, _ docker: Docker.Client) async -> Failure {
        let whole = "\(name)_\(job.name)"
        let hasTerminal = (try? await docker.service(whole))?.spec.taskTemplate?.containerSpec?.hasTerminal ?? false
        return Failure(
            .refused,
            "the job \(whole) failed, so the deployment stops: \(task.defeat ?? "")",
            words: await docker.lastLines(10, of: task.id, hasTerminal: hasTerminal).joined(separator: "\n"),
            next: "read `trivet logs \(whole)`, fix it, then `trivet deploy \(name)`"
        )
    }

    /// Swarm calls a task running once its health check passes.
    private func awaitNeeds(of job: Service, _ docker: Docker.Client, _ report: Reporter) async throws {
        let needs = services.filter { job.needs.contains($0.name) && !$0.isJob }.map { "\(name)_\($0.name)" }
        guard !needs.isEmpty else { return }
        // An update that was just asked for takes a moment to begin.
        try await Task.sleep(for: .seconds(1))
        try await wait(for: needs, docker, report) {
            guard let all = try? await docker.services().filter({ needs.contains($0.spec.name) }),
                let tasks = try? await docker.tasks(filters: ["service": needs]).newest
            else { return "Swarm to answer" }
            let late = all.filter { service in
                let up = tasks.count {
                    $0.service == service.id && ($0.status?.state == .running || $0.isComplete && service.mayEnd)
                }
                return up < service.tasks?.desired ?? 1
                    || [.updating, .rollbackStarted].contains(service.updateStatus?.state)
            }
            return late.isEmpty
                ? nil : "\(late.map(\.spec.name).sorted().joined(separator: ", ")), which \(job.name) needs"
        }
    }

    private func activity(of services: [String], _ docker: Docker.Client) async -> JobProgress.Activity {
        var activity: [String] = []
        for name in services {
            guard let service = try? await docker.service(name),
                let tasks = try? await docker.tasks(filters: ["service": [service.id]]).newest
            else { continue }
            if tasks.contains(where: { [.preparing, .starting].contains($0.status?.state) }) { return .starting }
            guard service.spec.labels?[Labels.run] != nil else { continue }
            let hasTerminal = service.spec.taskTemplate?.containerSpec?.hasTerminal ?? false
            for task in tasks where task.status?.state == .running {
                activity += await docker.lastLines(3, of: task.id, hasTerminal: hasTerminal)
            }
        }
        return .output(activity.sorted())
    }

    /// Waits until the services have made no progress for the stack's timeout. No task is stopped then, and the next deployment
    /// goes on waiting for the same run.
    ///
    /// - Parameter missing: what is still waited for; nil at the end.
    private func wait(
        for services: [String],
        _ docker: Docker.Client,
        _ report: Reporter,
        missing: () async throws -> String?
    ) async throws {
        let time = Stopwatch()
        var progress = JobProgress()
        try await time.poll(
            within: .seconds(timeout),
            every: .milliseconds(700),
            telling: { await report("waiting for \($0)") }
        ) { () -> PollResult<Void> in
            guard let what = try await missing() else { return .done(()) }
            guard progress.isDue(after: time.now()) else { return .waiting(what) }
            let activity = await activity(of: services, docker)
            return .waiting(what, isMoving: progress.advances(activity, after: time.now()))
        } late: {
            throw Failure(
                .timeout,
                "the deployment of \(name) stops: it has waited \(time.now().components.seconds) s for \($0)",
                next: "see `trivet logs \(name)`; `trivet deploy \(name) --timeout 3600` waits on"
            )
        }
    }
}
