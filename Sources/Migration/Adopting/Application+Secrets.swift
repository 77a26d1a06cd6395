import Escaping
import Estate
import Import

extension KnownSecrets {
    /// Collects the estate's secrets and every password that was found on the old server.
    init(_ applications: [Application], of old: OldServer, besides estate: [String: Secret]) {
        let logins = applications.flatMap(\.logins)
        let passwords = logins.map(\.password) + CronLine.all(of: old).flatMap(\.passwords)
        var names = logins.flatMap { [$0.database, $0.account] }
        for application in applications {
            names += [application.name] + application.spec.routes.map(\.hostName) + application.plan.folders.map(\.path)
        }
        for service in OldService.all(of: old) {
            names += [service.name, service.image] + service.containers.keys + service.mounts.map(\.target)
            names +=
                service.environment.filter {
                    ["NAME", "USER", "_DB"].contains(where: $0.key.hasSuffix) && !$0.value.contains(":")
                }.values
        }
        self.init(
            Array(estate.values) + applications.flatMap(\.secrets.values) + passwords.map(Secret.init),
            publicNames: names
        )
    }
}

extension Application {
    /// Removes secrets from the decisions and notes, and gives each decision its final name.
    mutating func finishDecisions(hiding known: KnownSecrets) {
        plan.decisions = plan.decisions.map(known.redacted)
        plan.namedDecisions = plan.namedDecisions?.map { MoveDecision(name: $0.name, text: known.redacted($0.text)) }
        plan.namedDecisions = plan.openDecisions
        plan.decisions = []
        plan.notes = plan.notes?.map(known.redacted)
    }

    /// Replaces the remaining passwords with placeholders in files and with variables in jobs. It is the last step
    /// before the application is written.
    mutating func extract(_ known: KnownSecrets, in estate: Estate) {
        let parsed = read(in: estate).parsedFiles
        var extraction = SecretExtraction(spec: spec, secrets: secrets)
        for (file, text) in files.sorted(by: <) {
            let isParsed = parsed.contains("stacks/\(name)/\(file)")
            let rest = isParsed ? text : extraction.extractPrivateKeys(from: text)
            files[file] = extraction.extract(known, from: rest, isParsed: isParsed)
        }
        var jobVariables = YAMLValue.mapping([])
        for (index, job) in jobs.enumerated() {
            var variables = job.secretVariables
            jobs[index].script = known.replacingMatches(in: job.script) { match in
                let variable = extraction.variable(holding: match.spelling.inShell)
                variables.append(variable)
                return Quote.shellVariable("JOB_\(variable)", after: job.script.utf8.prefix(match.range.lowerBound))
            }
            // The `JOB_` prefix avoids overwriting a service variable that has the same name but another value.
            for name in variables {
                jobVariables.set(["services", job.service, "environment", "JOB_\(name)"], to: .text("${\(name)}"))
            }
        }
        // Store each crontab line that contains a password as a secret. The migration needs the exact line to find it
        // on the old server, and storing a hash instead would allow password guessing.
        for line in plan.cron where !known.matches(in: line).isEmpty {
            plan.cron.removeAll { $0 == line }
            plan.secretCron = (plan.secretCron ?? []) + [extraction.variable(holding: line)]
        }
        spec = extraction.spec
        secrets = extraction.secrets
        guard !jobVariables.isEmpty else { return }
        files["jobs.trivet.yaml"] =
            "# The passwords of jobs, which run with the environment of their service.\n" + jobVariables.block
        spec.overrides = (spec.overrides ?? []) + ["stacks/\(name)/jobs.trivet.yaml"]
    }
}
