import EngineTypes
import Escaping
import Estate

/// Accounts for the old server's cron jobs and timers. Each one that concerns an application becomes a job, a decision
/// or both.
extension Application {
    /// The variables that configure cron itself.
    private static let cronSettings = ["MAILTO", "MAILFROM", "SHELL", "CONTENT_TYPE", "CONTENT_TRANSFER_ENCODING"]

    static func assignCronJobs(of old: OldServer, to all: inout [Application]) {
        let databases = old.databases
        let usages = CronLine.all(of: old).map { CronUsage($0, on: old, databases: databases) }
        let owners = usages.map { owner(of: $0, among: all) }
        let running = OldService.all(of: old)
        let sharing: [Bool] = usages.map { usage in all.filter(usage.reachesData).count > 1 }
        for index in all.indices {
            let services = running.filter(all[index].includes)
            for (number, usage) in usages.enumerated() {
                let isOwn = owners[number] == all[index].name
                all[index].account(for: usage, services: services, isOwn: isOwn, isShared: sharing[number])
            }
            all[index].decideOnIdenticalLines(among: usages.map(\.line))
        }
    }

    /// Returns the name of the only site that a command works for.
    private static func owner(of usage: CronUsage, among all: [Application]) -> String? {
        let named = all.filter(usage.usesFiles)
        let candidates = named.isEmpty && !usage.line.isPackaged ? all.filter(usage.usesData) : named
        guard candidates.count == 1, let site = candidates.first, site.isSite else { return nil }
        return usage.line.isPeriodicScript || usage.isMaintenance(of: site) ? nil : site.name
    }

    private func includes(_ service: OldService) -> Bool {
        plan.services[service.swarm["Name"].text ?? ""] != nil
            || service.containers.keys.contains { plan.containers[$0] != nil }
    }

    private mutating func account(for usage: CronUsage, services: [OldService], isOwn: Bool, isShared: Bool) {
        let line = usage.line
        let controlled = services.filter(usage.controls)
        if isOwn || !controlled.isEmpty || usage.reachesData(of: self) { commands.append(line) }
        if !controlled.isEmpty {
            // A service that starts containers has a decision already.
            if line.origin != .service { addContainerJob(line, services: controlled) }
        } else if isOwn {
            if line.origin == .service { addWorker(usage) } else { addSiteJob(usage) }
        } else if line.origin != .service, let source = usage.lostSource(in: self) {
            stopJob(line, lacking: source, isShared: isShared)
        } else if usage.reachesData(of: self) {
            decide(
                on: line,
                "keeps running on the old server, where it no longer sees the current data of \(name)",
                next: line.origin == .service
                    ? Self.workerSteps(for: line.place) : "replace it with `backup:` or a job in trivet.yaml"
            )
        } else if usage.requests(self) {
            decide(
                on: line,
                "sends requests to this site, and stays on the old server",
                next: "add it to the estate as a job or service before you switch that server off"
            )
        }
    }

    /// Handles a job that cannot work after the move. A dump would then replace the last backup with an empty file.
    private mutating func stopJob(_ line: CronLine, lacking source: String, isShared: Bool) {
        let replacement = "replace it with `backup:` or a job in trivet.yaml"
        guard !isShared, !line.isPeriodicScript else {
            return decide(
                on: line,
                "keeps running on the old server without \(source), and could then empty its last backup",
                next: "remove \(name) from it before the move, and \(replacement)"
            )
        }
        disable(line)
        decide(on: line, "needs \(source), so the move disables it before it can empty a backup", next: replacement)
    }

    private mutating func addSiteJob(_ usage: CronUsage) {
        let line = usage.line
        let index = sites.indexOfService(for: usage.paths + usage.scripts.flatMap(\.namedPaths))
        guard var job = takeOver(line, service: index.map { sites.services[$0].name } ?? "web") else { return }
        job.launcher = Self.launcher(for: line)
        if Paths.name(of: line.variables["SHELL"] ?? "") == "bash" { job.shell = "bash" }
        for variable in line.variables.keys.sorted() where !Self.cronSettings.contains(variable) {
            let text = assignment(of: variable, in: line, for: &job)
            job.script += "export \(text); "
        }
        job.script += Self.script(for: line)
        jobs.append(job)

        var missing = provide(for: usage, inService: index)
        if let shell = line.variables["SHELL"], Paths.name(of: shell) != job.shell { missing.append(shell) }
        guard !missing.isEmpty else { return }
        decide(
            on: line,
            "becomes the job \(name)-\(jobs.count), whose container lacks \(missing.joined(separator: ", "))",
            next: "adapt the job in trivet.yaml, or \(Self.supplySteps)"
        )
    }

    private mutating func addContainerJob(_ line: CronLine, services: [OldService]) {
        guard let exec = DockerExec(line.command),
            let service = services.first(where: {
                exec.usesCompose ? $0.name == exec.target : $0.containers[exec.target] != nil
            })
        else { return stopDockerJob(line) }
        guard var job = takeOver(line, service: service.name) else { return }
        job.user = exec.user
        // The old server's shell expanded these variables. Docker passed none of them to the container.
        for variable in line.variables.keys.sorted() where line.refers(to: variable) {
            let text = assignment(of: variable, in: line, for: &job)
            job.script += "\(text); "
        }
        job.script += exec.script
        jobs.append(job)

        let commands = ShellLine(exec.script).commands
        let usesFiles = commands.flatMap(\.redirections).contains { !Paths.isWithin($0, "/dev") }
        let usesPrograms = commands.filter { !$0.words.isEmpty }.count > 1
        guard service.isDatabase || exec.isIncomplete || usesFiles || usesPrograms else { return }
        let omission = exec.isIncomplete ? ", and without the options and commands before the container's name" : ""
        decide(
            on: line,
            "becomes the job \(name)-\(jobs.count), which runs in a container of its own, "
                + "without the old server's files and programs\(omission)",
            next: service.isDatabase ? "use `backup:` instead if it makes a dump" : "check the job in trivet.yaml"
        )
    }

    /// Handles a job such as `docker compose up -d`, which could start the old containers again after the move.
    private mutating func stopDockerJob(_ line: CronLine) {
        guard ShellLine.mentions("docker", in: line.expanded) || line.expanded.containsBytes("docker-compose"),
            !line.isPeriodicScript
        else {
            return decide(
                on: line,
                "runs a script that controls the old containers, and could start them again after the move",
                next: "remove \(name) from that script"
            )
        }
        disable(line)
        decide(
            on: line,
            "controls the old containers, so the move disables it",
            next: "add a job under `jobs:` if you still need it"
        )
    }

    /// Plans to disable a line on the old server, and returns a job without a script that replaces it.
    ///
    /// - Returns: nil if no job can replace the line. A decision then gives the reason.
    private mutating func takeOver(_ line: CronLine, service: String) -> CronJob? {
        disable(line)
        if line.runsAtBoot {
            decide(
                on: line,
                "runs at boot and is not carried over, and the move does not stop a process that it has started",
                next: "stop that process before the move, and add it to the stack as a service"
            )
            return nil
        }
        guard let schedule = line.schedule, !line.hasInput else {
            let feature =
                line.hasInput ? "the input after its `%`" : line.isConvertible ? "its schedule" : "its service"
            decide(
                on: line,
                "is disabled by the move, and Trivet cannot convert \(feature)",
                next: "add a job under `jobs:` if you still need it"
            )
            return nil
        }
        if let address = line.variables["MAILTO"], !address.isEmpty {
            note("cron mailed the output of jobs to \(address), but the estate does not")
        }
        return CronJob(service: service, schedule: schedule, origin: line.title)
    }

    /// Returns the shell assignment for a crontab's variable. A secret value comes from the job's environment.
    private mutating func assignment(of name: String, in line: CronLine, for job: inout CronJob) -> String {
        let value = line.variables[name] ?? ""
        guard line.isSecret(name) else { return "\(name)=\(Quote.shell(value))" }
        let held = variable("CRON_\(name)", holding: value)
        job.secretVariables.append(held)
        return "\(name)=\"${JOB_\(held)}\""
    }

    mutating func disable(_ line: CronLine) {
        if line.origin == .crontab {
            plan.cron = (plan.cron + [line.text]).unique
        } else {
            plan.units = (plan.units ?? []) + [line.place]
        }
        disabledCronPlaces.insert(line.place)
    }

    /// The move finds lines by their text, so it also disables an identical line that has other variables.
    private mutating func decideOnIdenticalLines(among lines: [CronLine]) {
        for line in lines where plan.cron.contains(line.text) && !disabledCronPlaces.contains(line.place) {
            decide(
                on: line,
                "has the same text as a job of \(name), so the move disables it too",
                next: "append a comment to that line, and to its copy in the moving.json of its own stack"
            )
        }
    }

    mutating func decide(on line: CronLine, _ problem: String, next: String) {
        let kind = line.origin == .crontab ? "cron" : "unit"
        decide(MoveDecision.name(kind, for: line.place), "\(line.summary) \(problem); \(next)")
    }

    /// Adds a decision if the jobs would run at other times of day than on the old server.
    mutating func compareTimeZones(of old: OldServer, and estate: Estate) {
        guard jobs.contains(where: \.dependsOnTimeZone), let zone = old.lines("host", "zone").first,
            Paths.name(of: zone) != Paths.name(of: estate.timezone ?? "UTC")
        else { return }
        decide("cron-timezone", "cron ran in the time zone \(zone): set `timezone: \(zone)`, or adjust the jobs' times")
    }
}
