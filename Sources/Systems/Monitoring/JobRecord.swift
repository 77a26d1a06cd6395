import Escaping
import Estate
import Planning

/// The agent's settings for monitoring a job that reports its start and its result through a heartbeat URL.
package struct HeartbeatWatch: Sendable, Equatable, Codable {
    package var name: String
    /// The maximum time between successful runs, in seconds.
    package var within: Int
    /// The maximum duration of one run, in seconds.
    package var runs: Int?
    /// The token at the end of the heartbeat URL. Anyone who knows it can report for the job.
    package var secret: String
    /// Whether this is a scheduled job from `jobs:`, whose results the agents report themselves.
    package var isOwn: Bool?

    /// Renders `heartbeats.json` for the agents, with only the tokens marked as secret.
    static func text(in design: Design) -> SealedText {
        let jobs = design.estate.jobs.map {
            Watch(name: Job.watch($0.name), check: .heartbeat(within: $0.maximumGapSeconds, runs: nil))
        }
        let watches = ((design.estate.monitoring?.watches ?? []) + jobs).compactMap { watch -> [SealedText.Part]? in
            guard case .heartbeat(let within, let runs) = watch.check else { return nil }
            let secret = Digest.sha256("\(design.certificates.console.reveal())/heartbeat/\(watch.name)").prefix(24)
            let limit = runs.map { ", \"runs\": \($0)" } ?? (jobs.contains(watch) ? ", \"isOwn\": true" : "")
            return [
                .text(
                    "  { \"name\": \(Quote.json(watch.name)), \"within\": \(within)\(limit), \"secret\": "
                ),
                .secret(name: "of \(watch.name)", Secret(Quote.json(String(secret)))), .text(" }"),
            ]
        }
        return SealedText(parts: [.text("[\n")] + watches.joined(separator: [.text(",\n")]) + [.text("\n]\n")])
    }
}

/// A job's latest heartbeats. Hosts merge their records by keeping the newest time of each kind.
package struct JobRecord: Sendable, Equatable, Codable {
    /// A heartbeat's meaning, parsed from the URL's suffix: `start`, `fail` or an exit code. No suffix means success.
    package enum Report: Sendable, Equatable {
        case started, succeeded
        case failed(code: Int?)

        package init?(_ word: String?) {
            switch word {
            case nil, "0": self = .succeeded
            case "start": self = .started
            case "fail": self = .failed(code: nil)
            case let word?:
                guard let code = Int(word), (1...255).contains(code) else { return nil }
                self = .failed(code: code)
            }
        }
    }

    /// The time at which monitoring of the job began. All times in this record are seconds since 1970.
    package var since: Int
    package var started: Int?
    package var succeeded: Int?
    package var failed: Int?
    package var code: Int?

    package init(since: Int) { self.since = since }

    package mutating func take(_ report: Report, at now: Int) {
        switch report {
        case .started: started = now
        case .succeeded: succeeded = now
        case .failed(let code):
            failed = now
            self.code = code
        }
    }

    package mutating func merge(_ other: JobRecord) {
        since = min(since, other.since)
        started = [started, other.started].compactMap(\.self).max()
        succeeded = [succeeded, other.succeeded].compactMap(\.self).max()
        if (other.failed ?? 0) > (failed ?? 0) {
            failed = other.failed
            code = other.code
        }
    }

    /// Describes the last failure, unless a success followed it.
    var failure: String? {
        guard let failed, failed > (succeeded ?? 0) else { return nil }
        return "failed" + (code.map { " with exit code \($0)" } ?? "")
    }

    /// Describes the job's problem in a phrase that follows its name, or returns nil if it is healthy. The text stays
    /// constant while the problem lasts.
    package func problem(of watch: HeartbeatWatch, now: Int) -> String? {
        let success = succeeded ?? 0
        if let failure { return failure }
        if let runs = watch.runs, let started, started > success, now - started > runs {
            return "has been running for more than \(Periods.text(runs))"
        }
        return now - (succeeded ?? since) > watch.within ? "has not succeeded for \(Periods.text(watch.within))" : nil
    }
}
