package import Estate
package import FoundationEssentials

/// One run of a scheduled job.
package struct JobRun: Sendable, Equatable, Codable {
    package enum State: String, Sendable, Codable { case running, succeeded, failed, skipped }

    package var job: String
    /// The run's sequence number in the schedule, or `asked-` and a timestamp for a manual run.
    package var id: String
    package var state = State.running
    package var start: Date
    package var end: Date?
    package var host: String?
    /// The reason why the run failed or was skipped.
    package var reason: String?
    package var exitCode: Int?
    /// The last lines of the run's output.
    package var log: [String] = []

    package init(job: String, id: String, start: Date) {
        self.job = job
        self.id = id
        self.start = start
    }
}

/// A job and its last runs, the newest first.
package struct JobStatus: Sendable, Equatable, Codable {
    package var name: String
    package var service: String
    package var at: String
    /// The time zone of the schedule, or nil if it follows the hosts' clocks.
    package var timezone: String?
    package var next: Date
    package var runs: [JobRun]

    package init(name: String, service: String, at: String, next: Date) {
        self.name = name
        self.service = service
        self.at = at
        self.next = next
        runs = []
    }

    package init(_ job: Job, next: Date, runs: [JobRun]) {
        name = job.name
        service = "\(job.stack)_\(job.service)"
        at = job.schedule.text
        timezone = job.followsCalendar ? job.timezone : nil
        self.next = next
        self.runs = runs.filter { $0.job == job.name }.sorted { ($0.start, $0.id) > ($1.start, $1.id) }
    }
}
