import AgentAPI
import ArgumentParser
import Estate
import FoundationEssentials
import Operations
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
        let client = EstateClient(try estate.context())
        var jobs = try await client.get(JobsAPI.estate)
        if let name {
            guard var job = jobs.first(where: { $0.name == name }) else {
                throw Failure.unknown(
                    "the hosts have no job",
                    [name],
                    among: jobs.map(\.name),
                    listing: "write it below `jobs:`, then `trivet apply`"
                )
            }
            if runs { job.runs = [try await JobStarter(client.context).run(name)] }
            if format == .json { try Listing.json(job) } else { print(job.story) }
            jobs = [job]
        } else if jobs.isEmpty, format == .text {
            Terminal.say("There are no jobs: write them below `jobs:` in the estate file, then `trivet apply`.")
        } else {
            try Listing.print(jobs, as: format)
        }
        if jobs.contains(where: { $0.runs.first?.state == .failed }) { throw EndedWith(status: 1) }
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
