import AgentAPI
import ArgumentParser
import Operations
import Estate
import FoundationEssentials
import Hosts
import Planning
import Systems

/// `trivet jobs`
struct JobsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "jobs",
        abstract: "Jobs by the clock: their last runs and logs.",
        discussion: """
            `jobs:` in the estate file names them. Exit code 1 when the last run of one has failed.

            EXAMPLES
              trivet jobs
              trivet jobs clean          its last runs with their logs
              trivet jobs clean --run    run it now
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Show the runs of this job.", completion: .estate(.jobs)) var name: String?
    @Flag(name: .customLong("run"), help: "Run it now, and wait for its end.") var runs = false
    @Option(help: "How to print it: text or json.") var format = OutputFormat.text

    func validate() throws {
        if runs, name == nil { throw ValidationError("--run needs the name of a job") }
    }

    func run() async throws {
        let view = EstateView(workspace: try estate.workspace())
        var jobs = try await view.get("/v1/estate/jobs", as: [JobStatus].self)
        if let name {
            guard var job = jobs.first(where: { $0.name == name }) else {
                throw Failure.unknown(
                    "the hosts have no job",
                    [name],
                    among: jobs.map(\.name),
                    listing: "write it below `jobs:`, then `trivet apply`"
                )
            }
            if runs { job.runs = [try await perform(name, view.workspace)] }
            if format == .json { try Listing.json(job) } else { print(job.story) }
            jobs = [job]
        } else if jobs.isEmpty, format == .text {
            Terminal.say("There are no jobs: write them below `jobs:` in the estate file, then `trivet apply`.")
        } else {
            try Listing.print(jobs, as: format)
        }
        if jobs.contains(where: { $0.runs.first?.state == .failed }) { throw EndedWith(status: 1) }
    }

    private func perform(_ name: String, _ workspace: Workspace) async throws -> JobRun {
        try await Sessions.with(try workspace.draft().hosts, connector: workspace.connector) { sessions in
            guard let manager = SwarmState.manager(among: sessions, seen: await SwarmState.read(sessions)) else {
                throw Failure(.unreachable, "no Swarm manager with a quorum can be seen", next: "trivet status")
            }
            var run = try await sessions.ask(
                JobsAPI.run.filling(name),
                of: [manager]
            )
            if run.state == .running { Terminal.say("\(name) runs, and goes on if you stop waiting") }
            while run.state == .running {
                try await Task.sleep(for: .seconds(1))
                let jobs = try await sessions.ask(JobsAPI.estate)
                guard let now = jobs.flatMap(\.runs).first(where: { $0.job == name && $0.id == run.id }) else {
                    throw Failure(.failed, "the run of \(name) was removed", next: "trivet jobs \(name)")
                }
                run = now
            }
            return run
        }
    }
}

extension JobStatus: Listable {
    static let columns = ["JOB", "SERVICE", "AT", "NEXT", "LAST", "RESULT"]
    static let spare = ["SERVICE", "NEXT"]
    var cells: [String] {
        [
            name, service, at, LocalTime.text(next), runs.first.map { LocalTime.text($0.start) } ?? "-",
            runs.first?.result ?? "has not run yet",
        ]
    }

    /// The newest run is the last.
    var story: String {
        let told = runs.reversed().flatMap { run in
            ["\(LocalTime.text(run.start))\(run.host.map { " on \($0)" } ?? ""): \(run.result)"]
                + run.log.map { "    \(Terminal.visible($0))" }
        }
        return (told + ["next: \(LocalTime.text(next))"]).joined(separator: "\n")
    }
}

extension JobRun {
    fileprivate var result: String {
        if let reason { return "\(state.rawValue): \(reason)" }
        return end.map { "\(state.rawValue) in \(Age.text(max(0, Int($0.timeIntervalSince(start)))))" }
            ?? state.rawValue
    }
}
