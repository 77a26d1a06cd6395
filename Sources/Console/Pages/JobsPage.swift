import Escaping
import FoundationEssentials
import Platform
import Systems

/// The page that lists the scheduled jobs.
struct JobsPage: Page {
    static let path = "/jobs"
    static let title = "Jobs"
    let command = "trivet jobs"
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.jobs]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let jobs = snapshot.details.jobs else { return "<h1>Jobs</h1>\(PageText.unavailable("Job"))" }
        guard !jobs.isEmpty else {
            return """
                <h1>Jobs</h1>
                <p>There are no jobs. Add them under <code>jobs:</code> in the estate file, then run <code>trivet apply</code>.</p>
                """
        }
        return "<h1>Jobs</h1>\(Self.table(jobs, snapshot))"
    }

    static func table(_ jobs: [JobStatus], _ snapshot: Snapshot) -> HTML {
        let rows = jobs.map { job -> HTML in
            var last: HTML = "<span class=\"off\">has not run yet</span>"
            if let run = job.runs.first { last = "\(PageText.time(run.start)) \(result(run))" }
            return """
                <tr><td><a href="/jobs/\(Escape.url(job.name))">\(job.name)</a></td><td>\(PageText.service(job.service))</td>\
                <td>\(job.at)</td><td>\(PageText.time(job.next))</td><td>\(last)</td>\
                <td>\(ConsoleAction.links([.run], job.name, snapshot))</td></tr>
                """
        }
        return Table.render(["Job", "Service", "Schedule", "Next run", "Last run", "Actions"], rows)
    }

    static func result(_ run: JobRun) -> HTML {
        var text = run.state.rawValue
        if let reason = run.reason {
            text += ": \(reason)"
        } else if let end = run.end {
            text += " in \(PageText.age(Int(end.timeIntervalSince(run.start))))"
        }
        if run.state == .failed { return PageText.bad(text) }
        return run.state == .succeeded ? PageText.good(text) : PageText.warning(text)
    }
}

/// The page of one job, with its recent runs and their output.
struct JobPage: Page {
    static let path = "/jobs"
    static let title = "Jobs"
    let name: String
    var command: String { "trivet jobs \(name)" }
    var needs: ConsoleDetails.Selection? { ConsoleDetails.Selection([.jobs]) }

    func body(_ snapshot: Snapshot, _ now: Date) -> HTML {
        guard let jobs = snapshot.details.jobs else { return "<h1>\(name)</h1>\(PageText.unavailable("Job"))" }
        guard let job = jobs.first(where: { $0.name == name }) else {
            return "<h1>Not found</h1><p>The estate has no job <b>\(name)</b>. <a href=\"/jobs\">All jobs</a></p>"
        }
        let runs = job.runs.map { run -> HTML in
            let place: String = run.host.map { " on \($0)" } ?? ""
            let output: String = run.log.isEmpty ? "No output was recorded." : run.log.joined(separator: "\n")
            return """
                <h2>\(PageText.time(run.start))\(place)</h2><p>\(JobsPage.result(run))</p><pre class="steps">\(output)</pre>
                """
        }
        return "<h1>\(name)</h1>\(JobsPage.table([job], snapshot))\(runs)"
    }
}
