import AgentAPI
import ArgumentParser
import Estate
import FoundationEssentials
import Operations
import Planning
import Systems

struct JobsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "jobs",
        abstract: "Show scheduled jobs with their recent runs and logs, or run one now.",
        discussion: """
            Jobs are defined under `jobs:` in the estate file. Exits with code 1 if the last run of a job has failed.

            EXAMPLES
              trivet jobs
              trivet jobs clean          show the job's recent runs and logs
              trivet jobs clean --run    run the job now
            """
    )

    @OptionGroup var estate: EstateOption
    @Argument(help: "Show the runs of this job.", completion: .estate(.jobs)) var name: String?
    @Flag(name: .customLong("run"), help: "Run the job now, and wait for it to finish.") var runs = false
    @Option(help: "Choose the output format.") var format = OutputFormat.text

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
                    listing: "add it under `jobs:`, then run `trivet apply`"
                )
            }
            if runs { job.runs = [try await JobStarter(client.context).run(name)] }
            if format == .json { try Listing.json(job) } else { print(job.runHistory) }
            jobs = [job]
        } else if jobs.isEmpty, format == .text {
            Terminal.say("There are no jobs. Add them under `jobs:` in the estate file, then run `trivet apply`.")
        } else {
            try Listing.print(jobs, as: format)
        }
        if jobs.contains(where: { $0.runs.first?.state == .failed }) { throw SilentExit(status: 1) }
    }
}

extension JobStatus: Listable {
    static let columns = ["JOB", "SERVICE", "AT", "NEXT", "LAST", "RESULT"]
    static let droppableColumns = ["SERVICE", "NEXT"]
    var cells: [String] {
        [
            name, service, scheduleText, LocalTime.text(next), runs.first.map { LocalTime.text($0.start) } ?? "-",
            runs.first?.result ?? "has not run yet",
        ]
    }

    private var scheduleText: String { timezone.map { "\(at) (\($0))" } ?? at }

    /// The job's recent runs with their logs, oldest first, followed by the time of the next run.
    var runHistory: String {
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
